using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Logging;

namespace Checkpoint.Host.Configuration;

/// <param name="Format">Null: whichever fits the standard output.</param>
/// <param name="File">An absolute path; empty: standard output only.</param>
/// <param name="FileSizeMaxBytes">64 KiB to 1 GiB.</param>
public sealed record LogOptions(LogFormat? Format, string File, long FileSizeMaxBytes)
{
    public static LogOptions Read(OptionsReader reader, string dataDirectory) => new(
        reader.OneOf("log.format", "auto", "plain", "systemd", "json") switch
        {
            "plain" => LogFormat.Plain,
            "systemd" => LogFormat.Systemd,
            "json" => LogFormat.Json,
            _ => null,
        },
        PathRules.File(reader, "log.file", reader.Text("log.file"), dataDirectory, mayBePipe: true),
        reader.Bytes("log.file-size-max", 64 * 1024, 1024L * 1024 * 1024));
}

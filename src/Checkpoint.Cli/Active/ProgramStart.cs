using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Cli.Active;

/// <summary>
/// What the program inherits: the state in which <c>checkpoint run</c> was started, before a launcher or the runtime changed it.
/// </summary>
/// <param name="Arguments">Bytes, like <paramref name="Variables"/>: they need not be UTF-8.</param>
/// <param name="Blocked">The signal mask.</param>
/// <param name="Ignored">Signals, as under nohup.</param>
/// <param name="OpenFiles">The soft limit.</param>
internal sealed record ProgramStart(IReadOnlyList<byte[]> Arguments, IReadOnlyList<byte[]> Variables, ulong Blocked, ulong Ignored, ulong OpenFiles)
{
    /// <summary>Set by ./checkpoint: a descriptor with the caller's environment in base64.</summary>
    private const string CallerEnvironment = "CHECKPOINT_CALLER_ENVIRONMENT";

    /// <summary>
    /// Set by ./checkpoint and by the Debian package's launcher: the runtime raises the limit before any code of ours runs.
    /// </summary>
    private const string CallerOpenFiles = "CHECKPOINT_CALLER_OPEN_FILES";

    public static IReadOnlyList<byte[]> OwnVariables => Split(File.ReadAllBytes("/proc/self/environ"));

    /// <param name="program">As the runtime has decoded it.</param>
    public static ProgramStart OfThisProcess(string[] program)
    {
        var line = Split(File.ReadAllBytes("/proc/self/cmdline"));
        var status = File.ReadAllLines("/proc/self/status");
        return new ProgramStart(
            line[^(program.Length + 1)].AsSpan().SequenceEqual("--"u8) ? line[^program.Length..] : [.. program.Select(Encoding.UTF8.GetBytes)],
            Without(CallerOpenFiles, CallerVariables()),
            Mask("SigBlk:"),
            Mask("SigIgn:") & ~Posix.Bit(Posix.Child),
            ulong.TryParse(Environment.GetEnvironmentVariable(CallerOpenFiles), CultureInfo.InvariantCulture, out var limit) ? limit : Posix.OpenFilesLimit);

        ulong Mask(string name) => ulong.Parse(status.First(row => row.StartsWith(name, StringComparison.Ordinal))[name.Length..], NumberStyles.HexNumber);
    }

    public static ProgramStart Read(BinaryReader from) => new(ReadTexts(from), ReadTexts(from), from.ReadUInt64(), from.ReadUInt64(), from.ReadUInt64());

    public void Write(BinaryWriter to)
    {
        WriteTexts(to, Arguments);
        WriteTexts(to, Variables);
        to.Write(Blocked);
        to.Write(Ignored);
        to.Write(OpenFiles);
    }

    /// <summary>
    /// The kernel kills the program when the calling thread ends. If the program cannot be executed, the child exits with 126 or 127.
    /// </summary>
    /// <exception cref="CliFailure">No child was started.</exception>
    public int Spawn(string variable, string value)
    {
        string[] prefix = ["checkpoint", "--pdeathsig", "KILL", "--"]; // setpriv begins its messages with the first one.
        var own = Posix.OpenFilesLimit;
        Posix.OpenFilesLimit = OpenFiles;
        try
        {
            return Posix.Spawn(
                "setpriv",
                [.. prefix.Select(Encoding.UTF8.GetBytes), .. Arguments],
                [.. Without(variable, Variables), Encoding.UTF8.GetBytes($"{variable}={value}")],
                Blocked,
                Ignored,
                "install util-linux: its setpriv ends the program when its supervisor dies");
        }
        finally
        {
            Posix.OpenFilesLimit = own;
        }
    }

    private static IReadOnlyList<byte[]> CallerVariables()
    {
        if (!int.TryParse(Environment.GetEnvironmentVariable(CallerEnvironment), CultureInfo.InvariantCulture, out var descriptor))
            return OwnVariables;
        using var saved = new StreamReader(new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Read));
        return Split(Convert.FromBase64String(saved.ReadToEnd()));
    }

    private static byte[][] Without(string name, IEnumerable<byte[]> variables)
    {
        var prefix = Encoding.UTF8.GetBytes($"{name}=");
        return [.. variables.Where(variable => !variable.AsSpan().StartsWith(prefix))];
    }

    /// <param name="texts">Each ends with a zero byte.</param>
    private static byte[][] Split(byte[] texts) => [.. Encoding.Latin1.GetString(texts).Split('\0')[..^1].Select(Encoding.Latin1.GetBytes)];

    private static byte[][] ReadTexts(BinaryReader from) => Split(from.ReadBytes(from.ReadInt32()));

    private static void WriteTexts(BinaryWriter to, IReadOnlyList<byte[]> texts)
    {
        to.Write(texts.Sum(text => text.Length + 1));
        foreach (var text in texts)
            to.Write((byte[])[.. text, 0]);
    }
}

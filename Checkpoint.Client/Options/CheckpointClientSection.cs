using System.Globalization;
using Checkpoint.Transport.Tls;
using Microsoft.Extensions.Configuration;

namespace Checkpoint.Client;

/// <summary>Reads options from a configuration section. A key that is not an option is refused: it would be a typing error without effect.</summary>
internal static class CheckpointClientSection
{
    /// <param name="faults">Takes what is wrong, by its path.</param>
    public static CheckpointClientOptions Read(IConfigurationSection section, CheckpointClientOptions defaults, List<string> faults)
    {
        var options = defaults;
        if (section.Value is { Length: > 0 })
            faults.Add($"{section.Path}: must be a section of options, and is a single value");
        foreach (var entry in section.GetChildren())
        {
            try
            {
                options = Apply(entry, options);
            }
            catch (FormatException fault)
            {
                faults.Add($"{entry.Path}: {fault.Message}");
            }
        }

        return options;
    }

    public static bool IsOption(string key) => Readers.ContainsKey(key);

    /// <summary>Keys are what .NET's configuration takes them for: the same whatever their case.</summary>
    private static readonly Dictionary<string, Func<CheckpointClientOptions, IConfigurationSection, CheckpointClientOptions>> Readers = new(StringComparer.OrdinalIgnoreCase)
    {
        [nameof(CheckpointClientOptions.ContactPoints)] = (options, entry) => options with { ContactPoints = Texts(entry) },
        [nameof(CheckpointClientOptions.Transport)] = (options, entry) => options with { Transport = Transport(entry) },
        [nameof(CheckpointClientOptions.SocketPath)] = (options, entry) => options with { SocketPath = Text(entry) },
        [nameof(CheckpointClientOptions.ClusterName)] = (options, entry) => options with { ClusterName = Text(entry) },
        [nameof(CheckpointClientOptions.ClientName)] = (options, entry) => options with { ClientName = Text(entry) },
        [nameof(CheckpointClientOptions.ClientAddress)] = (options, entry) => options with { ClientAddress = Text(entry) },
        [nameof(CheckpointClientOptions.SecretFile)] = (options, entry) => options with { SecretFile = Text(entry) },
        [nameof(CheckpointClientOptions.Tls)] = (options, entry) => options with { Tls = Tls(entry, options.Tls) },
        [nameof(CheckpointClientOptions.Hocon)] = (options, entry) => options with { Hocon = Text(entry) },
        [nameof(CheckpointClientOptions.ConnectTimeout)] = (options, entry) => options with { ConnectTimeout = Time(entry) },
        [nameof(CheckpointClientOptions.CallTimeout)] = (options, entry) => options with { CallTimeout = Time(entry) },
        [nameof(CheckpointClientOptions.JoinTimeout)] = (options, entry) => options with { JoinTimeout = Time(entry) },
        [nameof(CheckpointClientOptions.SilenceMax)] = (options, entry) => options with { SilenceMax = Time(entry) },
        [nameof(CheckpointClientOptions.BusyPoll)] = (options, entry) => options with { BusyPoll = Time(entry) },
        [nameof(CheckpointClientOptions.WaitingCallsMax)] = (options, entry) => options with { WaitingCallsMax = (int)Number(entry, int.MaxValue) },
        [nameof(CheckpointClientOptions.AnswerBytesMax)] = (options, entry) => options with { AnswerBytesMax = Size(entry) },
    };

    private static readonly Dictionary<string, Func<TlsOptions, IConfigurationSection, TlsOptions>> TlsReaders = new(StringComparer.OrdinalIgnoreCase)
    {
        [nameof(TlsOptions.Certificate)] = (tls, entry) => tls with { Certificate = Text(entry) },
        [nameof(TlsOptions.Key)] = (tls, entry) => tls with { Key = Text(entry) },
        [nameof(TlsOptions.Password)] = (tls, entry) => tls with { Password = Text(entry) },
        [nameof(TlsOptions.Authority)] = (tls, entry) => tls with { Authority = Text(entry) },
        [nameof(TlsOptions.ServerName)] = (tls, entry) => tls with { ServerName = Text(entry) },
        [nameof(TlsOptions.ChecksHostName)] = (tls, entry) => tls with { ChecksHostName = Switch(entry) },
    };

    private static TlsOptions Apply(TlsOptions tls, IConfigurationSection entry) => TlsReaders.TryGetValue(entry.Key, out var reader)
        ? (IsNull(entry) ? tls : reader(tls, entry))
        : throw new FormatException($"{entry.Key} is not an option of Tls");

    private static CheckpointClientOptions Apply(IConfigurationSection entry, CheckpointClientOptions options)
    {
        if (Readers.TryGetValue(entry.Key, out var reader))
            return IsNull(entry) ? options : reader(options, entry);
        if (entry.GetChildren().Any(child => Readers.ContainsKey(child.Key)))
            return options; // The section of a keyed client, which reads it itself.

        var near = Readers.Keys.FirstOrDefault(key => IsNear(key, entry.Key));
        if (entry.Key.ToUpperInvariant() is "SSL" or "TSL" && entry.GetChildren().Any(child => TlsReaders.ContainsKey(child.Key)))
            near = nameof(CheckpointClientOptions.Tls);
        if (entry.Key.Equals("Hostname", StringComparison.OrdinalIgnoreCase) && entry.Value is not null)
            near = nameof(CheckpointClientOptions.ClientAddress);
        if (near is null && entry.GetChildren().Any())
            return options; // A subsection of the application's own.
        throw new FormatException($"there is no such option{(near is null ? "" : $", did you mean {near}?")}");
    }

    /// <summary>JSON's null, and its empty object: the same as when the key is absent.</summary>
    private static bool IsNull(IConfigurationSection entry) => entry.Value is null && !entry.GetChildren().Any();

    private static TlsOptions? Tls(IConfigurationSection entry, TlsOptions? before) => entry.Value is { Length: > 0 }
        ? throw new FormatException("must be a section with Certificate, Key and Authority")
        : entry.GetChildren().Any() ? entry.GetChildren().Aggregate(before ?? new TlsOptions { Certificate = "" }, Apply) : null;

    /// <summary>A list, or one text with commas, as an environment variable has it. JSON's empty list comes as an empty text.</summary>
    private static string[] Texts(IConfigurationSection entry) => (entry.Value, entry.GetChildren().Any()) switch
    {
        ({ Length: > 0 }, true) => throw new FormatException("one source gives it as a list and another as a single value: use one form in all of them"),
        (_, true) => [.. entry.GetChildren().Select(item => Text(item).Trim())],
        (var text, false) => text!.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries),
    };

    private static string Text(IConfigurationSection entry) => entry.GetChildren().Any()
        ? throw new FormatException("must be a single value")
        : entry.Value ?? throw new FormatException("it has no value");

    private static ClientTransport Transport(IConfigurationSection entry) =>
        Enum.GetNames<ClientTransport>().Contains(Text(entry), StringComparer.OrdinalIgnoreCase)
            ? Enum.Parse<ClientTransport>(entry.Value!, ignoreCase: true)
            : throw new FormatException($"'{entry.Value}' is none of {string.Join(", ", Enum.GetNames<ClientTransport>())}");

    private static bool Switch(IConfigurationSection entry) =>
        bool.TryParse(Text(entry), out var value) ? value : throw new FormatException($"{entry.Key} = '{entry.Value}' is neither true nor false");

    /// <summary>A bare number is refused: it would be days to .NET, and milliseconds to HOCON.</summary>
    private static TimeSpan Time(IConfigurationSection entry) => Text(entry) switch
    {
        var text when text.Contains(':') && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var time) => time,
        var text when Protocol.HoconUnits.Split(text) is (_, not "") && Protocol.HoconUnits.TryDuration(text, out var time) => time,
        var text => throw new FormatException($"'{text}' is not a time span such as 00:00:02.5"),
    };

    private static long Size(IConfigurationSection entry) =>
        Protocol.HoconUnits.TryBytes(Text(entry), out var bytes) ? bytes : throw new FormatException($"'{entry.Value}' is not a size such as 1048576 or 1 MiB");

    private static long Number(IConfigurationSection entry, long max) =>
        long.TryParse(Text(entry), CultureInfo.InvariantCulture, out var number) && number <= max && number >= -max
            ? number
            : throw new FormatException($"'{entry.Value}' is not a whole number of at most {max}");

    /// <summary>The same letters but for signs between them, or all but one of them.</summary>
    private static bool IsNear(string key, string written)
    {
        var letters = new string([.. written.Where(char.IsLetterOrDigit)]);
        return key.Equals(letters, StringComparison.OrdinalIgnoreCase)
            || Enumerable.Range(0, key.Length).Any(at => key.Remove(at, 1).Equals(letters, StringComparison.OrdinalIgnoreCase))
            || Enumerable.Range(0, letters.Length).Any(at => letters.Remove(at, 1).Equals(key, StringComparison.OrdinalIgnoreCase));
    }
}

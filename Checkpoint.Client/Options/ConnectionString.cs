using System.Data.Common;
using Microsoft.Extensions.Configuration;

namespace Checkpoint.Client;

/// <summary>
/// Options as one text: contact points, and then <c>key=value</c> pairs in the syntax of ADO.NET. Keys and values are those of the
/// configuration section.
/// </summary>
internal static class ConnectionString
{
    private const string TlsPrefix = "tls.";

    /// <summary>Whether it has contact points or one of our keys. If not, it may be for a database.</summary>
    public static bool IsOurs(string text) => Keyed(text).Split(';').Any(pair => CheckpointClientSection.IsOption(pair.Split('=', '.')[0].Trim()));

    /// <param name="source">Its name in error messages.</param>
    public static CheckpointClientOptions Read(string text, string source, CheckpointClientOptions defaults, List<string> faults)
    {
        if (string.IsNullOrWhiteSpace(text))
            return defaults;
        DbConnectionStringBuilder pairs;
        try
        {
            pairs = new() { ConnectionString = Keyed(text) };
        }
        catch (ArgumentException wrong)
        {
            faults.Add($"{source}: {wrong.Message} Write it as host:4711,other:4711;SecretFile=PATH");
            return defaults;
        }

        var section = new ConfigurationBuilder().AddInMemoryCollection().Build().GetSection(source);
        foreach (string key in pairs.Keys)
        {
            var dotted = key.Replace(':', '.');
            if (key.Contains(';')) // The rest of a value, which may be a password.
                faults.Add($"{source}: a part has no '='. Put a value that has a semicolon in quotes");
            else
                section[dotted.StartsWith(TlsPrefix, StringComparison.Ordinal) ? $"tls:{dotted[TlsPrefix.Length..]}" : dotted] = (string)pairs[key];
        }

        return CheckpointClientSection.Read(section, defaults, faults);
    }

    private static string Keyed(string text) =>
        text.Split(';')[0] is var first && first.Contains(':') && !first.Contains('=') ? $"{nameof(CheckpointClientOptions.ContactPoints)}={text}" : text;
}

using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Configuration;

/// <summary>
/// Reads <c>checkpoint.tls</c>, and judges the own certificate as hosts like this one will: with another one a host would start, and stay
/// alone.
/// </summary>
internal static class TlsRules
{
    private const string Certificate = "tls.certificate";

    /// <returns>Null: plain.</returns>
    /// <param name="warnings">If it is given, a certificate that is not valid is told here, and is no fault.</param>
    public static TlsOptions? Read(OptionsReader reader, string directory, List<string>? warnings = null)
    {
        // All keys are read, whatever is switched on: what is wrong is wrong before it is needed.
        var options = new TlsOptions
        {
            Certificate = PathRules.File(reader, Certificate, reader.Text(Certificate), directory),
            Key = PathRules.File(reader, "tls.key", reader.Text("tls.key"), directory),
            Password = reader.Text("tls.password"),
            Authority = PathRules.File(reader, "tls.authority", reader.Text("tls.authority"), directory),
            ChecksHostName = reader.Switch("tls.check-host-name"),
        };
        if (!reader.Switch("tls.enabled"))
            return null;
        if (options.Certificate.Length == 0)
            reader.Fault(Certificate, "must be set with checkpoint.tls.enabled = on");
        else if (IsThere(reader, Certificate, options.Certificate) & IsThere(reader, "tls.key", options.Key) & IsThere(reader, "tls.authority", options.Authority))
            Judge(reader, options, warnings);
        return options;
    }

    /// <summary>A file that names a certificate and forgets the switch would run without TLS.</summary>
    public static void WarnIfUnused(Config own, List<string> warnings)
    {
        if (own.GetValue($"{OptionsReader.Block}.tls.enabled") is null && own.GetString($"{OptionsReader.Block}.{Certificate}", "") is { Length: > 0 })
            warnings.Add("checkpoint.tls.certificate is set, but hosts and clients do not use TLS: set checkpoint.tls.enabled to on, or to off if that is meant");
    }

    /// <summary>The others refuse a host whose certificate is for another name.</summary>
    /// <param name="key">Whose value <paramref name="host"/> is: what the others reach this host by.</param>
    public static void CheckName(OptionsReader reader, string key, string host, TlsOptions? options)
    {
        if (options is not { ChecksHostName: true })
            return;
        try
        {
            if (!TlsCredentials.Load(options).IsFor(host))
                reader.Fault(key, $"= {host}, is not a name of the certificate {options.Certificate}: the other hosts would refuse it");
        }
        catch (TlsException)
        {
            // Said by Read, of the certificate's own key.
        }
    }

    private static bool IsThere(OptionsReader reader, string key, string path)
    {
        var text = reader.Text(key);
        if (reader.IsFaulty(key))
            return false;
        if (text.Length == 0 || File.Exists(path))
            return true;
        reader.Fault(key, $"= {text}, there is no such file");
        return false;
    }

    private static void Judge(OptionsReader reader, TlsOptions options, List<string>? warnings)
    {
        if (options.Authority.Length == 0)
        {
            reader.Fault("tls.authority", "must be set with checkpoint.tls.enabled = on: name the authority of the cluster's certificates");
            return;
        }

        try
        {
            if (TlsCredentials.Load(options).Untrusted() is not { } why)
                return;
            if (warnings is null)
                reader.Fault(Certificate, $"= {options.Certificate}, is not valid here: {why}");
            else
                warnings.Add($"the certificate {options.Certificate} is not valid here, so the hosts will refuse it: {why}");
        }
        catch (TlsException e)
        {
            reader.Fault($"tls.{e.Setting}", e.Setting == "password" ? $"does not fit: {e.Message}" : $"= {reader.Text($"tls.{e.Setting}")}, cannot be used: {e.Message}");
        }
    }
}

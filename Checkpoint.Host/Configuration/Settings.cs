using Akka.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Configuration;

/// <summary>The command line's <c>--set key=value</c>: each overrides the file.</summary>
public static class Settings
{
    /// <summary>A value that begins with <c>[</c>, <c>{</c> or a quote is HOCON; any other is taken as it stands. No fault repeats a value, which may be a password.</summary>
    /// <param name="files">Will read the file that the settings override.</param>
    public static Config Parse(IEnumerable<string> settings, List<string> faults, HoconFiles? files = null)
    {
        files ??= new HoconFiles(faults);
        var config = Config.Empty;
        foreach (var (index, setting) in settings.Index())
        {
            var split = setting.IndexOf('=');
            var key = setting[..Math.Max(split, 0)].Trim();
            if (key.Any(c => char.IsWhiteSpace(c) || c is '{' or '}' or '#' or '$' or '[' or ']' or ':' or '+') || key.Split('.').Contains(""))
            {
                faults.Add($"--set number {index + 1}: expected key=value");
                continue;
            }

            var value = key.Length < split ? setting[(split + 1)..].TrimStart() : setting[(split + 1)..];
            var hocon = value is ['[' or '{' or '"', ..] ? value : HoconText.Quoted(value);
            if (files.ParseOverride($"{key} = {hocon}", $"--set {key}") is { IsEmpty: false } one)
                config = one.WithFallback(config);
        }

        return config;
    }
}

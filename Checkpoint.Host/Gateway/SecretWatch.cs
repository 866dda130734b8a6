using Checkpoint.Protocol;

namespace Checkpoint.Host.Gateway;

/// <summary>A host reads its secret once. Clients and its own next run read the file again, so it must stay the same.</summary>
/// <param name="path">Empty if the host has no secret.</param>
internal sealed class SecretWatch(string path)
{
    private readonly string? _atStart = path.Length > 0 ? TextOf(path) : null;
    private bool _isChanged;

    /// <returns>Null if nothing is wrong.</returns>
    public Alarm? Check()
    {
        if (_atStart is not null && TextOf(path) is { } text)
            _isChanged = text != _atStart;
        return !_isChanged ? null : new(
            Alarm.SecretChanged,
            $"the secret {path} was removed or changed, so clients and hosts that read it now are refused by the running hosts",
            "put the old file back. To change the secret, stop all hosts, and start them with the new one",
            []);
    }

    /// <returns>Empty if the file is missing. Null if it cannot be read now, as when descriptors are short.</returns>
    private static string? TextOf(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path).Trim() : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

using System.Runtime.CompilerServices;

namespace Checkpoint.Client;

/// <summary>
/// Finds the library's own client behind one that an application has wrapped. A wrapper knows only the interface, so this reads its
/// <see cref="ICheckpointClient.Status"/> and notes which client the read reaches. Use the result only for what the interface lacks,
/// because the wrapper does not see those calls.
/// </summary>
internal static class WrappedClients
{
    [ThreadStatic]
    private static HashSet<CheckpointClient>? _reached;

    /// <returns>Null if there is none, as behind a mock, or if there are several.</returns>
    public static CheckpointClient? Unwrap(this ICheckpointClient client)
    {
        ArgumentNullException.ThrowIfNull(client);
        if (client is CheckpointClient own)
            return own;
        var outer = _reached;
        var reached = _reached = [];
        try
        {
            _ = client.Status;
        }
        catch (Exception) when (reached.Count == 0)
        {
            return null; // A strict mock throws for a member that its test has not set up, and each mock library has its own exception.
        }
        finally
        {
            _reached = outer;
        }

        return reached.Count == 1 ? reached.Single() : null;
    }

    /// <param name="what">What needs the session.</param>
    /// <exception cref="ArgumentException">There is no client of the library behind this one.</exception>
    public static CheckpointClient UnwrapOrThrow(this ICheckpointClient client, [CallerMemberName] string what = "") =>
        client.Unwrap() ?? throw new ArgumentException(WhyNone(client, what), nameof(client));

    public static string WhyNone(ICheckpointClient client, string what) =>
        $"{what} needs a session, and {client.GetType().Name} does not forward Status to exactly one CheckpointClient. "
        + "In a test, use or wrap a client of Checkpoint.Testing.";

    /// <summary>A client calls this when its status is read.</summary>
    public static void OnStatusRead(CheckpointClient client) => _reached?.Add(client);
}

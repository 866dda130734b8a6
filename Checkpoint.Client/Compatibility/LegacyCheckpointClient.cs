using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Compatibility;

/// <summary>
/// <see cref="CheckpointClient"/> with its former signatures: every way to open a checkpoint returns a <see cref="CheckpointHandle"/>.
/// C# cannot overload on the result, so in an old program MovedTypes.targets makes the name <c>CheckpointClient</c> an alias of this type.
/// </summary>
[Obsolete(
    "This project is compiled against the former API. Add 'global using Checkpoint;' to use the current one (docs/OLDER-RELEASES.md).",
    DiagnosticId = Obsoletions.Id)]
public sealed class LegacyCheckpointClient : IAsyncDisposable
{
    private static readonly ConditionalWeakTable<CheckpointClient, LegacyCheckpointClient> Wrappers = [];

    private readonly CheckpointClient _client;

    private LegacyCheckpointClient(CheckpointClient client)
    {
        _client = client;
        client.ConnectionChanged += (_, changed) => ConnectionChanged?.Invoke(this, changed);
    }

    /// <inheritdoc cref="ICheckpointClient.ConnectionChanged"/>
    public event EventHandler<ConnectionChangedEventArgs>? ConnectionChanged;

    /// <inheritdoc cref="ICheckpointClient.Status"/>
    public ConnectionStatus Status => _client.Status;

    /// <inheritdoc cref="ICheckpointClient.HostName"/>
    public string HostName => _client.HostName;

    /// <summary>The same connection, for a library that is compiled against the former API.</summary>
    [return: NotNullIfNotNull(nameof(client))]
    public static implicit operator LegacyCheckpointClient?(CheckpointClient? client) =>
        client is null ? null : Wrappers.GetValue(client, wrapped => new(wrapped));

    /// <summary>The same connection, for a library that is compiled against the current API.</summary>
    [return: NotNullIfNotNull(nameof(client))]
    public static implicit operator CheckpointClient?(LegacyCheckpointClient? client) => client?._client;

    /// <inheritdoc cref="CheckpointClient.ConnectAsync(CheckpointClientOptions, CancellationToken)"/>
    public static async ValueTask<LegacyCheckpointClient> ConnectAsync(CheckpointClientOptions options, CancellationToken cancel = default) =>
        await CheckpointClient.ConnectAsync(options, cancel).ConfigureAwait(false);

    /// <inheritdoc cref="ObsoleteMembers.OpenAsync"/>
    public ValueTask<CheckpointHandle> OpenAsync(
        CheckpointName name,
        OpenFlags access = OpenFlags.Read | OpenFlags.Write,
        CreationAttributes? attributes = null,
        CancellationToken cancel = default) => _client.OpenAsync(name, access, attributes, cancel);

    /// <inheritdoc cref="ICheckpointClient.TryOpenAsync"/>
    public async ValueTask<CheckpointHandle?> TryOpenAsync(
        CheckpointName name, OpenFlags access = OpenFlags.Read | OpenFlags.Write, CancellationToken cancel = default) =>
        await _client.TryOpenAsync(name, access, cancel).ConfigureAwait(false) is { } opened ? new CheckpointHandle(opened) : null;

    /// <inheritdoc cref="ICheckpointClient.UnlinkAsync"/>
    public ValueTask UnlinkAsync(CheckpointName name, CancellationToken cancel = default) => _client.UnlinkAsync(name, cancel);

    /// <inheritdoc cref="CheckpointClient.DisposeAsync"/>
    public ValueTask DisposeAsync() => _client.DisposeAsync();
}

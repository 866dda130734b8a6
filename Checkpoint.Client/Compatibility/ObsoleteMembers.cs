using System.Runtime.CompilerServices;
using Checkpoint.Client.Compatibility;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// Former members of the current types. They are extensions, which the compiler considers only where no current member fits,
/// so they cannot change the meaning of a current program.
/// </summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1708", Justification = "The analyzer takes extension blocks for members of one name.")]
public static class ObsoleteMembers
{
    private const string AwaitChanges = "Await ChangesAsync, then enumerate and dispose of its result.";

    /// <summary>Opens a checkpoint. With <paramref name="attributes"/>, creates it if it does not exist.</summary>
    [Obsolete("Use OpenOrCreateAsync, or OpenAsync without attributes.", DiagnosticId = Obsoletions.Id)]
    public static async ValueTask<CheckpointHandle> OpenAsync(
        this CheckpointClient client,
        CheckpointName name,
        OpenFlags access = OpenFlags.Read | OpenFlags.Write,
        CreationAttributes? attributes = null,
        CancellationToken cancel = default)
    {
        var opening = attributes is null ? client.OpenAsync(name, access, cancel) : client.OpenExactlyAsync(name, attributes, access, cancel);
        return new CheckpointHandle(await opening.ConfigureAwait(false));
    }

    /// <summary>For <c>await foreach (var change in checkpoint.ChangesAsync(cancel))</c>.</summary>
    [Obsolete(AwaitChanges, DiagnosticId = Obsoletions.Id)]
    public static IAsyncEnumerator<CheckpointChange> GetAsyncEnumerator(
        this ValueTask<ICheckpointChanges> subscribing, CancellationToken cancellationToken = default) =>
        FormerChanges.ReadAsync(_ => subscribing.AsTask(), cancellationToken).GetAsyncEnumerator(CancellationToken.None);

    /// <summary>For <c>await foreach (var change in checkpoint.ChangesAsync(cancel).ConfigureAwait(false))</c>.</summary>
    [Obsolete(AwaitChanges, DiagnosticId = Obsoletions.Id)]
    public static ConfiguredCancelableAsyncEnumerable<CheckpointChange>.Enumerator GetAsyncEnumerator(
        this ConfiguredValueTaskAwaitable<ICheckpointChanges> subscribing) =>
        FormerChanges.ReadAsync(async _ => await subscribing, CancellationToken.None).ConfigureAwait(false).GetAsyncEnumerator();

    /// <summary>For <c>await foreach (var change in checkpoint.ChangesAsync().WithCancellation(cancel))</c>.</summary>
    [Obsolete(AwaitChanges, DiagnosticId = Obsoletions.Id)]
    public static ConfiguredCancelableAsyncEnumerable<CheckpointChange> WithCancellation(
        this ValueTask<ICheckpointChanges> subscribing, CancellationToken cancellationToken) =>
        FormerChanges.ReadAsync(_ => subscribing.AsTask(), CancellationToken.None).WithCancellation(cancellationToken);

    extension(ICheckpoint checkpoint)
    {
        /// <summary><see cref="ICheckpoint.Attributes"/> as the former type.</summary>
        [Obsolete("Use Attributes.", DiagnosticId = Obsoletions.Id)]
        public CreationAttributes CreationAttributes =>
            (checkpoint as SessionCheckpoint)?.ExactAttributes ?? checkpoint.Attributes.ToCreationAttributes();
    }

    extension(CheckpointStatus status)
    {
        /// <summary>The former name of <see cref="CheckpointStatus.UsedBytes"/>.</summary>
        [Obsolete("Use UsedBytes.", DiagnosticId = Obsoletions.Id)]
        public long MemoryUsed => status.UsedBytes;
    }

    extension(CheckpointAttributes attributes)
    {
        /// <summary><see cref="CheckpointAttributes.Retention"/> in nanoseconds.</summary>
        [Obsolete("Use Retention.", DiagnosticId = Obsoletions.Id)]
        public long RetentionDuration => AisTime.FromTimeSpan(attributes.Retention);

        /// <summary>Whether the checkpoint has the default section only.</summary>
        [Obsolete("Use MaxSections == 1.", DiagnosticId = Obsoletions.Id)]
        public bool HasDefaultSection => attributes.MaxSections == 1;
    }

    extension(SectionInfo section)
    {
        /// <summary><see cref="SectionInfo.Expiration"/> in nanoseconds since 1970 UTC; <see cref="AisTime.End"/> is never.</summary>
        [Obsolete("Use Expiration.", DiagnosticId = Obsoletions.Id)]
        public long ExpirationTime => ModelConversions.NanosecondsOf(section.Expiration);

        /// <summary><see cref="SectionInfo.IsCorrupted"/> as the former type.</summary>
        [Obsolete("Use IsCorrupted.", DiagnosticId = Obsoletions.Id)]
        public SectionState State => section.IsCorrupted ? SectionState.Corrupted : SectionState.Valid;
    }
}

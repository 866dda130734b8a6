using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Redis;

/// <summary>A session with the product's checks of arguments and rights. It has one handle, since the server opens no more.</summary>
internal sealed class FakeHostSession(FakeRedisHost host, FakeContent content) : IHostSession
{
    private const ulong Handle = 1;

    private static readonly ProfileRules Rules = ProfileRules.For(Profile.Strict, AisVersion.B22)!;

    private volatile OpenCheckpoint? _open;
    private volatile bool _isEnded;

    public bool IsEnded => _isEnded;

    public Action<IMessage>? Tracker { get; set; }

    public void Ask(Command command, TimeSpan timeout, Action<Answer> answered)
    {
        host.OnAsk();
        _ = CallAsync(command, timeout).ContinueWith(
            call => answered(call.IsCompletedSuccessfully ? call.Result : new(0, AisStatus.Library, $"{call.Exception}")),
            TaskScheduler.Default);
    }

    public FoundSection? TryLookup(ulong handle, SectionId id, long bytes, out long state)
    {
        state = 0;
        if (host.StaleSections.TryGetValue(id, out var stale))
            return stale;
        return host.IsAlwaysPending || host.IsQuarantined ? null : _open?.Checkpoint.TryLookup(id, bytes, out state);
    }

    public FoundSection? TryPeek(ulong handle, SectionId id, long offset, int bytes)
    {
        host.OnPeek();
        return host.IsQuarantined ? null : _open?.Checkpoint.TryPeek(id, offset, bytes);
    }

    public bool? TryIsBookkeeping(ulong handle, SectionId id, long first, long last) =>
        host.IsQuarantined ? false : _open?.Checkpoint.IsBookkeeping(id, first, last);

    public (long Deleted, long Applied)? TryLastDeletionOf(ulong handle, SectionId id) =>
        host.IsQuarantined ? (long.MaxValue, 0) : _open?.Checkpoint.LastDeletionOf(id);

    public ISectionSnapshot? TrySnapshot(ulong handle, IReadOnlyCollection<SectionId>? ids) =>
        host.IsQuarantined ? null : _open?.Checkpoint.Snapshot(ids);

    public void Dispose()
    {
        _isEnded = true;
        _open?.Checkpoint.Tracked -= Tracker;
    }

    private static Answer AnswerOf(Refusal refusal) =>
        new(0, refusal.Status, refusal.Reason, refusal.ErroneousIndex) { Cause = refusal.Cause };

    private async Task<Answer> CallAsync(Command command, TimeSpan timeout)
    {
        if (_isEnded)
            return new(0, AisStatus.TryAgain, "the checkpoint was closed");

        // A real host never answers on the caller's thread.
        await Task.Yield();
        var budget = AisTime.FromTimeSpan(timeout);
        if (ArgumentChecks.Check(command, budget, Rules) is { } badArgument)
            return AnswerOf(badArgument);
        if (command is Open open)
            return OpenHandle(open);
        var (checkpoint, rights) = _open ?? throw new InvalidOperationException($"{command.GetType().Name} came before Open.");
        if (HandleChecks.Check(command, budget, rights, checkpoint.Attributes, Rules) is { } refusal)
            return AnswerOf(refusal);
        if (command is Track)
        {
            checkpoint.Tracked += Tracker;
            return new(0, AisStatus.Ok);
        }

        if (command is Lookup)
            host.OnLookup();
        return command is Change change ? await host.CommitAsync(checkpoint, change) : checkpoint.Execute(command);
    }

    private Answer OpenHandle(Open open)
    {
        if (_open is not null)
            throw new NotSupportedException("A session of the fake has only one handle.");
        var checkpoint = open.Attributes is null ? content.Find(open.Name) : content.FindOrCreate(open.Name, open.Attributes);
        if (checkpoint is null)
            return new(0, AisStatus.NotExist, $"there is no checkpoint {open.Name}");
        if (open.Attributes is not null && open.Attributes != checkpoint.Attributes)
            return new(0, AisStatus.Exist, $"{open.Name} was created with {checkpoint.Attributes.Differences(open.Attributes)}");
        _open = new(checkpoint, open.Flags);
        return new(0, AisStatus.Ok, Body: new Opened(Handle, checkpoint.Incarnation, checkpoint.Attributes));
    }

    private sealed record OpenCheckpoint(FakeCheckpoint Checkpoint, OpenFlags Rights);
}

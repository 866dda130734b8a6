using System.Text;
using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;

namespace Checkpoint.Fuzz;

/// <summary>
/// A Redis database without a host. The product's own batches run the commands, and its own table checks and applies them.
/// </summary>
internal sealed class KeyTable : IKeyReader, IDisposable
{
    private const long Now = 1_800_000_000 * AisTime.NanosecondsPerSecond;

    private static readonly Caller User =
        new("user", MayWrite: true, Scripts: null!, new(MayPublish: false, IsSelected: true, (_, _) => 0));

    private readonly SectionTable _table = new(RedisKeys.Attributes);

    public IncarnationId Incarnation => default;

    public long MaxBytes => 8 << 20;

    public long ValueMaxBytes => RedisKeys.ValueMaxBytes;

    public long FootprintOf(int keyLength, long size) => SectionTable.FootprintOf(keyLength, size);

    public FoundSection? TryLookup(SectionId id, long bytes, out long state)
    {
        state = _table.Sequence;
        return TryPeek(id, 0, int.CreateSaturating(bytes));
    }

    public FoundSection? TryPeek(SectionId id, long offset, int bytes)
    {
        if (_table.Outline(id) is not { } outline)
            return new(SectionFacts.Absent, default);
        var data = new byte[Math.Clamp(outline.Size - offset, 0, bytes)];
        if (data.Length > 0)
            _table.Find(id.Bytes.Span).CopyTo(offset, data);
        return new(outline.Facts, data);
    }

    public bool? TryIsBookkeeping(SectionId id, long first, long last) => false;

    public (long Deleted, long Applied)? TryLastDeletionOf(SectionId id) => (long.MaxValue, 0);

    public ISectionSnapshot? TrySnapshot(IReadOnlyCollection<SectionId>? ids) => null;

    public void Put(SectionId id, byte storedType, ReadOnlyMemory<byte> data) =>
        Commit(new([], [new ContentOp.Set(id, data, AisTime.End) { Tag = new(storedType, SectionTag.New) }]));

    /// <param name="line">A command with spaces between its words, or "compact" for a step of the compaction of the key "k".</param>
    /// <exception cref="AggregateException">The host would have logged a bug.</exception>
    public void Run(string line)
    {
        var source = new CommandSource(TimeProvider.System, new(new(long.MaxValue)), () => false);
        var work = new Work(keys => line == "compact" ? Compact(keys) : Call(keys, line), source, beganAt: 0, finished: null);
        var batch = new Batch([work]) { Reader = this };
        batch.Run(Now, isOnLoop: false);
        if (batch.Bugs is { } bugs)
            throw new AggregateException(line, bugs);
        if (batch.Lookup is not null)
            throw new InvalidOperationException($"{line} asks for a lookup although it can read everything, so it would do that for ever");
        if (batch.Transaction is { } transaction)
            Commit(transaction);
    }

    public void Dispose() => _table.Release();

    private static Reply Call(Keyspace keys, string line)
    {
        var words = line.Split(' ');
        var command = KeyCommand.All.GetValueOrDefault(words[0]) ?? KeyCommand.All[$"{words[0]}|{words[1]}"];
        return command.Run(new(keys, Array.ConvertAll(words, Encoding.ASCII.GetBytes), User));
    }

    private static Reply Compact(Keyspace keys)
    {
        keys.TryOpenPaged([(byte)'k'])?.Compact(default);
        keys.SaveElements(isBookkeeping: true);
        return Reply.Ok;
    }

    /// <summary>A host quarantines its replica if a change passes the check and then cannot be applied.</summary>
    private void Commit(ContentOp.Transaction transaction)
    {
        var verdict = _table.Check(transaction, new(_table), () => throw new NotSupportedException("No id is generated here."));
        try
        {
            if (verdict.Concrete is { } concrete)
                _table.Apply(concrete, _table.Sequence + 1, Now);
        }
        catch (WireFormatException failure)
        {
            throw new InvalidOperationException("the replica would be quarantined", failure);
        }
    }
}

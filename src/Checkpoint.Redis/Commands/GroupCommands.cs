namespace Checkpoint.Redis;

/// <summary>XGROUP, and what all commands of consumer groups share.</summary>
internal static class GroupCommands
{
    /// <summary>A consumer that gets nothing records its attempt only after so many milliseconds, because that is a replicated write.</summary>
    private const int SeenInterval = 1000;

    /// <summary>About what the two records of a pending entry take besides the names.</summary>
    private const int PendingOverheadBytes = 112;

    public static KeyCommand[] All =>
    [
        new("xgroup|create", -5, Effect.Writes, Create) { IsBookkeeping = true },
        new("xgroup|setid", -5, Effect.Writes, SetId) { IsBookkeeping = true },
        new("xgroup|destroy", 4, Effect.Writes, Destroy) { IsBookkeeping = true },
        new("xgroup|createconsumer", 5, Effect.Writes, CreateConsumer) { IsBookkeeping = true },
        new("xgroup|delconsumer", 5, Effect.Writes, DeleteConsumer) { IsBookkeeping = true },
    ];

    public static ReplyException NoKeyOrGroup(byte[] key, byte[] group, string where = "") =>
        new($"NOGROUP No such key '{TextOf(key)}' or consumer group '{TextOf(group)}'{where}");

    public static ReplyException WrongOptions(Call call) => new(
        $"ERR unknown subcommand or wrong number of arguments for '{call[1].Quoted()}'. Try {call[0].Text().ToUpperInvariant()} HELP.");

    /// <summary>For a subcommand, whose key and group follow its name.</summary>
    public static ConsumerGroup GroupOf(Call call, StreamEntries stream) => stream.Groups.Find(call[3])
        ?? throw new ReplyException($"NOGROUP No such consumer group '{TextOf(call[3])}' for key name '{TextOf(call[2])}'");

    /// <summary>Creates the consumer, or records its attempt.</summary>
    /// <param name="isActive">It has got an entry.</param>
    public static void OnSeen(Call call, byte[] key, ConsumerGroup group, byte[] name, bool isActive)
    {
        CheckName(name);
        var now = call.Keys.NowMilliseconds;
        var known = group.FindConsumer(name);

        // A waiter that wrote at each look would wake the waiters of other hosts, and they would wake it in turn.
        var isDue = now - known?.SeenAt >= SeenInterval && !call.Keys.Current.Work.HasWaited;
        if (known is null || isActive || isDue)
            group.Put(new Consumer(name, now, isActive ? now : known?.ActiveAt ?? Consumer.Never));
        if (known is null)
            call.Keys.Announce(key, "xgroup-createconsumer");
    }

    public static void Assign(Call call, ConsumerGroup group, PendingEntry entry)
    {
        call.Keys.Charge(PendingOverheadBytes + (2L * (group.Name.Length + entry.Consumer.Length)));
        group.Put(entry);
    }

    /// <summary>Redis quotes a name up to its first zero byte.</summary>
    private static string TextOf(byte[] name) => name.Quoted(SectionId.LengthMaxBytes).Split('\0')[0];

    private static void CheckName(byte[] name)
    {
        if (name.Length > ConsumerGroups.NameMaxBytes)
            throw new LimitException($"the name of a group or a consumer may have {ConsumerGroups.NameMaxBytes} bytes");
    }

    private static StreamEntries StreamOf(Call call, bool mayCreate = false)
    {
        var stream = call.Keys.Open<StreamEntries>(call[2], KeyType.Stream);
        return stream.Exists || mayCreate
            ? stream
            : throw new ReplyException("ERR The XGROUP subcommand requires the key to exist. "
                + "Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.");
    }

    private static (bool MakesStream, long? EntriesRead) OptionsOf(Call call, bool isCreate)
    {
        var makesStream = false;
        var read = -1L;
        for (var index = 5; index < call.Count; index++)
        {
            if (isCreate && call[index].Keyword() == "mkstream")
            {
                makesStream = true;
                continue;
            }

            if (call[index].Keyword() != "entriesread" || index + 1 == call.Count)
                throw WrongOptions(call);
            index++;
            read = call[index].Integer();
            if (read < -1)
                throw new ReplyException("ERR value for ENTRIESREAD must be positive or -1");
        }

        return (makesStream, read < 0 ? null : read);
    }

    private static Reply Create(Call call)
    {
        var (makesStream, read) = OptionsOf(call, isCreate: true);
        var stream = StreamOf(call, makesStream);
        if (call.Count > 8)
            throw WrongOptions(call);
        var id = call[4] is [(byte)'$'] ? stream.LastId : StreamCommands.IdOf(call[4]);
        if (stream.Groups.Find(call[3]) is not null)
            throw new ReplyException("BUSYGROUP Consumer Group name already exists");
        CheckName(call[3]);
        stream.Groups.Create(call[3], new(id, read));
        call.Keys.Announce(call[2], "xgroup-create");
        return Reply.Ok;
    }

    private static Reply SetId(Call call)
    {
        var read = OptionsOf(call, isCreate: false).EntriesRead;
        var stream = StreamOf(call);
        var group = GroupOf(call, stream);
        if (call.Count > 7)
            throw WrongOptions(call);
        var id = call[4] switch
        {
            [(byte)'$'] => stream.LastId,
            [(byte)'-'] => default,
            [(byte)'+'] => StreamId.Max,
            var text => StreamCommands.IdOf(text),
        };
        group.Position = new(id, read);
        call.Keys.Announce(call[2], "xgroup-setid");
        return Reply.Ok;
    }

    private static Reply Destroy(Call call)
    {
        if (StreamOf(call).Groups.Find(call[3]) is not { } group)
            return 0;
        group.Destroy();
        call.Keys.Announce(call[2], "xgroup-destroy");
        return 1;
    }

    private static Reply CreateConsumer(Call call)
    {
        var group = GroupOf(call, StreamOf(call));
        if (group.FindConsumer(call[4]) is not null)
            return 0;
        OnSeen(call, call[2], group, call[4], isActive: false);
        return 1;
    }

    private static Reply DeleteConsumer(Call call)
    {
        var group = GroupOf(call, StreamOf(call));
        if (group.FindConsumer(call[4]) is null)
            return 0;
        var ids = call.Keys.Counted(group.PendingFrom(default, call[4])).Select(pending => pending.Id).ToList();
        foreach (var id in ids)
            group.Acknowledge(id);
        group.RemoveConsumer(call[4]);
        call.Keys.Announce(call[2], "xgroup-delconsumer");
        return ids.Count;
    }
}

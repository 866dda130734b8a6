using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using Xunit;
using static Checkpoint.Actors.Checkpoints.CheckpointProtocol;
using static Checkpoint.Actors.Sessions.SessionRegistryProtocol;
using static Checkpoint.Tests.Actors.Checkpoints.Some;

namespace Checkpoint.Tests.Actors.Checkpoints;

public sealed class CheckpointMessageCodecTests
{
    private const long Now = 2;

    private static readonly Opener OnA = Opener(A, handle: 3);

    internal static readonly object[] Messages =
    [
        Some.Open(OnA, number: 2, deadline: 9),
        Some.Create(OnA, number: 2, deadline: 9),
        Some.Open(OnA, reattach: Incarnation(4)),
        Some.Close(Incarnation(1), OnA, number: 5),
        new Unlink(Name, 6, 9) { Asker = Session(3), AnsweredTo = 5 },
        new SetRetention(Name, 7, 9, Incarnation(1), AisTime.End),
        new SetActive(Name, 8, 9, Incarnation(1), B),
        new Describe(Name, 9, 9),
        new Ping(Name, 10, 9),
        new Opened(11, Incarnation(1), Attributes),
        new Described(12, Incarnation(1), 5, Attributes, 6, [OnA, Opener(B, session: 2)]),
        new Done(13),
        new Refused(14, AisStatus.TryAgain, "later"),
        new RollCall(Name, 15, 16),
        new Present(Name, 15, 16, A, 3, [new OpenPresent(default, OnA), new OpenPresent(Incarnation(1), Opener(A, session: 2))]),
    ];

    [Fact(DisplayName = "Every message is read as it was written")]
    public void Round_trip()
    {
        foreach (var message in Messages)
        {
            var read = CheckpointMessageCodec.Decode(CheckpointMessageCodec.ManifestOf(message), CheckpointMessageCodec.Encode(message, Now), Now);
            switch (message, read)
            {
                case (Described d, Described r):
                    Assert.Equal(d.Openers, r.Openers);
                    Assert.Equal(d with { Openers = r.Openers }, r);
                    break;
                case (Present p, Present r):
                    Assert.Equal(p.Opens, r.Opens);
                    Assert.Equal(p with { Opens = r.Opens }, r);
                    break;
                default:
                    Assert.Equal(message, read);
                    break;
            }
        }
    }

    [Fact(DisplayName = "Open flags beyond the first byte reach the entity, in a command and in a roll call")]
    public void Wide_flags()
    {
        var opener = OnA with { Flags = OnA.Flags | OwnOpenFlags.FollowsName | OwnOpenFlags.Imports };

        Assert.Equal(opener, Copy(Some.Open(opener)).Opener);
        Assert.Equal(opener, Copy(new Present(Name, 15, 16, A, 3, [new OpenPresent(default, opener)])).Opens[0].Opener);

        static T Copy<T>(T message)
            where T : class =>
            (T)CheckpointMessageCodec.Decode(CheckpointMessageCodec.ManifestOf(message), CheckpointMessageCodec.Encode(message, Now), Now);
    }

    [Fact(DisplayName = "A raise of the retention has its own manifest")]
    public void Raise()
    {
        var raise = new SetRetention(Name, 7, 9, Incarnation(1), AisTime.End) { OnlyRaises = true };

        Assert.Equal("R3", CheckpointMessageCodec.ManifestOf(raise));
        Assert.Equal(raise, CheckpointMessageCodec.Decode("R3", CheckpointMessageCodec.Encode(raise, Now), Now));
    }

    [Fact(DisplayName = "An open that takes the current retention has a 2 where others say whether to compare it")]
    public void Current_retention()
    {
        var open = Some.Create(OnA, number: 2, deadline: 9) with { CompareRetention = true, TakesCurrentRetention = true };
        var bytes = CheckpointMessageCodec.Encode(open, Now);

        Assert.Equal(2, bytes[^2]);
        Assert.Equal(open, CheckpointMessageCodec.Decode("O2", bytes, Now));
        bytes[^2] = 3;
        Assert.Throws<WireFormatException>(() => CheckpointMessageCodec.Decode("O2", bytes, Now));
    }

    [Fact(DisplayName = "Every command, reply and roll call message has bytes")]
    public void Complete()
    {
        var types = typeof(CheckpointProtocol).GetNestedTypes().Concat(typeof(SessionRegistryProtocol).GetNestedTypes())
            .Where(type => !type.IsInterface && type != typeof(Opener) && type != typeof(OpenPresent));
        Assert.Equal(types.ToHashSet(), Messages.Select(message => message.GetType()).ToHashSet());
    }

    [Fact(DisplayName = "Golden bytes of an open, a roll call's answer and a refusal")]
    public void Golden()
    {
        const string name = "0d00736166436b70743d776f726473";
        const string host = "0e0000003132372e302e302e313a343035330b00000000000000";
        const string session = "01000000010000000000000000000000";
        Golden(
            Some.Open(OnA, number: 2, deadline: 9, reattach: Incarnation(4)) with { Asker = Session(1), AnsweredTo = 1 },
            name + "0200000000000000" + "0700000000000000" + session + "0100000000000000" + host + session + "0300000000000000" + "03" + "00" + "01" + "01"
                + "04000000000000000000000000000000");
        Golden(
            new Present(Name, 15, 16, A, 3, [new OpenPresent(default, OnA)]),
            name + "0f00000000000000" + "1000000000000000" + host + "0300000000000000"
                + "01000000" + host + "01000000" + "00000000000000000000000000000000" + "01000000" + session
                + "01000000" + "0000" + "0000" + "0000" + "0300000000000000" + "03");
        Golden(new Refused(14, AisStatus.TryAgain, "later"), "0e00000000000000" + "06000000" + "050000006c61746572");

        static void Golden(object message, string hex) => Assert.Equal(hex, Convert.ToHexStringLower(CheckpointMessageCodec.Encode(message, Now)));
    }

    [Fact(DisplayName = "A deadline crosses to another host as what remains of it, whatever the clocks of the two say")]
    public void Deadlines()
    {
        foreach (var message in Messages.OfType<CheckpointCommand>())
        {
            Assert.Equal(70 * Second, Across(message with { Deadline = 1_010 * Second }, 1_000 * Second, 60 * Second).Deadline);
            Assert.Equal(60 * Second, Across(message with { Deadline = 990 * Second }, 1_000 * Second, 60 * Second).Deadline); // It is over, there too.
            Assert.Equal(AisTime.End, Across(message with { Deadline = AisTime.End }, 1_000 * Second, 60 * Second).Deadline);
        }

        static CheckpointCommand Across(CheckpointCommand command, long sentAt, long cameAt) => (CheckpointCommand)CheckpointMessageCodec.Decode(
            CheckpointMessageCodec.ManifestOf(command), CheckpointMessageCodec.Encode(command, sentAt), cameAt);
    }

    [Fact(DisplayName = "Every cut of a message, and every byte more, is refused")]
    public void Cut()
    {
        foreach (var message in Messages)
        {
            var manifest = CheckpointMessageCodec.ManifestOf(message);
            var bytes = CheckpointMessageCodec.Encode(message, Now);
            for (var length = 0; length < bytes.Length; length++)
                Assert.Throws<WireFormatException>(() => CheckpointMessageCodec.Decode(manifest, bytes.AsMemory(0, length), Now));
            Assert.Throws<WireFormatException>(() => CheckpointMessageCodec.Decode(manifest, (byte[])[.. bytes, 0], Now));
        }
    }

    [Fact(DisplayName = "A roll call's answer with all the opens that a name may have stays below 256 KiB")]
    public void Full_roll_call()
    {
        var opens = Enumerable.Range(0, CheckpointRules.OpenersMax)
            .Select(i => new OpenPresent(Incarnation(1), Opener(A, session: i, handle: (ulong)i)))
            .ToList();
        Assert.InRange(CheckpointMessageCodec.Encode(new Present(Name, 1, 1, A, 1, opens), Now).Length, 1, 256 * 1024);
    }
}

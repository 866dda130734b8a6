using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Tests.Actors.Checkpoints;
using CsCheck;

namespace Checkpoint.Tests.Actors.Existence;

public sealed class OpenerSetTests
{
    private static readonly Gen<CheckpointProtocol.Opener> Openers = Gen.Select(
        Gen.Bool,
        Gen.Int[1, 2],
        Gen.ULong[1, 5],
        Gen.Bool,
        (isOnA, session, handle, reads) => Some.Opener(isOnA ? Some.A : Some.B, session, handle, reads ? OpenFlags.Read : OpenFlags.Write));

    [Fact(DisplayName = "Whoever has come and gone, it has each opener once, and samples the lowest handle of each host and flags")]
    public void As_a_dictionary() => Gen.Select(Openers, Gen.Bool).Array[0, 60].Seeded().Sample(steps =>
    {
        var set = OpenerSet.Empty;
        Dictionary<OpenerKey, CheckpointProtocol.Opener> model = [];
        foreach (var (opener, joins) in steps)
        {
            var key = OpenerKey.Of(opener);
            set = joins ? set.With(opener) : set.Without(key);
            model.Remove(key);
            if (joins)
                model.Add(key, opener);

            var lowest = model.Values.GroupBy(one => (one.Host, one.Flags), (kind, all) => (kind, all.Min(one => one.Handle)));
            Assert.Equal((model.Count, joins), (set.Count, set.ContainsKey(key)));
            Assert.Equal(model.Values.ToHashSet(), set.Values.ToHashSet());
            Assert.Equal(lowest.ToHashSet(), set.Samples.Select(one => ((one.Host, one.Flags), one.Handle)).ToHashSet());
        }
    });
}

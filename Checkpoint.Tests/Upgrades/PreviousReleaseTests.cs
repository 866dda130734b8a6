using System.Buffers;
using Checkpoint.Protocol;
using Checkpoint.Simulation;
using Checkpoint.Tests.Compatibility;
using static Checkpoint.Tests.NeedsFactAttribute;

namespace Checkpoint.Tests.Upgrades;

[Trait("Category", "Long")]
public sealed class PreviousReleaseTests
{
    private const int SchedulesPerKind = 10;

    [NeedsFact(History, DisplayName = "The previous release reads every message and view of the simulation at protocol 11")]
    public async Task At_protocol_11()
    {
        var build = await LastBuild.GetAsync();
        var previous = new PreviousDecoder(Path.GetDirectoryName(build.Host)!);
        var seeds = Enumerable.Range(1, SchedulesPerKind).Select(seed => (ulong)seed);
        HashSet<Type> unseen = [.. typeof(HostMessage).GetNestedTypes().Where(type => !type.IsAbstract)];

        foreach (var (kind, seed) in Enum.GetValues<ScheduleKind>().SelectMany(_ => seeds, (kind, seed) => (kind, seed)))
        {
            var profile = SimProfile.Of(kind, seed) with { FirstProtocol = HostProtocol.Oldest, Upgrades = false };
            ISchedule schedule = profile.Disks ? new DiskSchedule(seed, profile) : new SimSchedule(seed, profile);
            schedule.World.Sent = message =>
            {
                unseen.Remove(message.GetType());
                AssertReads(nameof(HostMessageCodec), HostMessageCodec.Encode(message).ToArray());
            };
            schedule.Run();
            foreach (var view in schedule.World.Journal.Rows)
                AssertReads(nameof(ViewCodec), ViewCodec.Encode(view));
        }

        // Letters and the membership log bypass the state machine, and few schedules need a fetch.
        unseen.ExceptWith([typeof(HostMessage.MemberOffer), typeof(HostMessage.MemberReport)]);
        Assert.Subset(new HashSet<Type> { typeof(HostMessage.Letter), typeof(HostMessage.Fetch), typeof(HostMessage.Fetched) }, unseen);

        void AssertReads(string codec, byte[] bytes) => Assert.Equal(bytes.AsSpan(), previous.RoundTrip(codec, bytes).AsSpan());
    }
}

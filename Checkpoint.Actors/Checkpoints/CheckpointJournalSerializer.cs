using Akka.Actor;
using Akka.Serialization;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Node;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>Binds <see cref="CheckpointEventCodec"/> to Akka. Its id stands in every journal row: it never changes.</summary>
public sealed class CheckpointJournalSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int Id = 7320;

    private readonly NodeClocks _clocks = NodeClocks.Get(system);

    public override int Identifier => Id;

    private JournalTimes Times => new(_clocks.Self, _clocks.Now, _clocks.Wall, _clocks.Hosts);

    public override string Manifest(object o) => CheckpointEventCodec.ManifestOf((CheckpointEvents.Event)o);

    public override byte[] ToBinary(object obj) => CheckpointEventCodec.Encode((CheckpointEvents.Event)obj, Times);

    public override object FromBinary(byte[] bytes, string manifest) => CheckpointEventCodec.Decode(manifest, bytes, Times);
}

using Akka.Actor;
using Akka.Serialization;
using Checkpoint.Actors.Node;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>Binds <see cref="CheckpointMessageCodec"/> to Akka: roll calls between hosts. Commands and replies are letters on the agents' links.</summary>
public sealed class CheckpointMessageSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int Id = 7321;

    private readonly NodeClocks _clocks = NodeClocks.Get(system);

    public override int Identifier => Id;

    public override string Manifest(object o) => CheckpointMessageCodec.ManifestOf(o);

    public override byte[] ToBinary(object obj) => CheckpointMessageCodec.Encode(obj, _clocks.Now);

    public override object FromBinary(byte[] bytes, string manifest) =>
        CheckpointMessageCodec.Decode(manifest, bytes, _clocks.Now) is var message and not (CheckpointCommand or CheckpointReply)
            ? message
            : throw new WireFormatException($"{manifest} is a letter, and travels on the links only");
}

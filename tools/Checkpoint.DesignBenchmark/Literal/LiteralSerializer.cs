using System.Collections.Immutable;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;

namespace Checkpoint.DesignBenchmark.Literal;

/// <summary>A binary format, so that the literal design pays for no reflection.</summary>
internal sealed class LiteralSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => 7390;

    public override string Manifest(object o) => o.GetType().Name;

    public override byte[] ToBinary(object obj)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        if (obj is Request request)
        {
            writer.Write(request.Id);
            writer.Write(request.Name);
        }

        switch (obj)
        {
            case Create create:
                writer.Write((byte)create.Map);
                break;
            case Write write:
                writer.Write(write.Section);
                WriteData(writer, write.Data);
                break;
            case Read read:
                writer.Write(read.Section);
                break;
            case Reply reply:
                writer.Write(reply.Id);
                WriteData(writer, reply.Data);
                writer.Write(reply.Error);
                break;
            case DeltaMap map:
                WriteMap(writer, map);
                break;
            default:
                throw new SerializationException($"Unknown message {obj}.");
        }

        return stream.ToArray();
    }

    public override object FromBinary(byte[] bytes, string manifest)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        return manifest switch
        {
            nameof(Create) => new Create(reader.ReadInt64(), reader.ReadString(), (MapKind)reader.ReadByte()),
            nameof(Write) => new Write(reader.ReadInt64(), reader.ReadString(), reader.ReadInt32(), ReadData(reader)),
            nameof(Read) => new Read(reader.ReadInt64(), reader.ReadString(), reader.ReadInt32()),
            nameof(Reply) => new Reply(reader.ReadInt64(), ReadData(reader), reader.ReadString()),
            nameof(DeltaMap) => ReadMap(reader),
            _ => throw new SerializationException($"Unknown manifest {manifest}."),
        };
    }

    private static void WriteData(BinaryWriter writer, byte[] data)
    {
        writer.Write(data.Length);
        writer.Write(data);
    }

    private static byte[] ReadData(BinaryReader reader) => reader.ReadBytes(reader.ReadInt32());

    private static void WriteMap(BinaryWriter writer, DeltaMap map)
    {
        writer.Write(map.Sections.Count);
        foreach (var (id, section) in map.Sections)
        {
            writer.Write(id);
            writer.Write(section.Version);
            WriteData(writer, section.Data);
        }
    }

    private static DeltaMap ReadMap(BinaryReader reader)
    {
        var sections = ImmutableDictionary.CreateBuilder<int, Section>();
        for (var left = reader.ReadInt32(); left > 0; left--)
            sections.Add(reader.ReadInt32(), new Section(reader.ReadInt64(), ReadData(reader)));
        return new DeltaMap(sections.ToImmutable());
    }
}

namespace Checkpoint.DesignBenchmark.Literal;

/// <summary>Marks what <see cref="LiteralSerializer"/> encodes.</summary>
internal interface IMessage;

internal enum MapKind : byte
{
    LwwDictionary,
    DeltaMap,
}

internal abstract record Request(long Id, string Name) : IMessage;

/// <summary>The reply has the entity's path.</summary>
internal sealed record Create(long Id, string Name, MapKind Map) : Request(Id, Name);

internal sealed record Write(long Id, string Name, int Section, byte[] Data) : Request(Id, Name);

internal sealed record Read(long Id, string Name, int Section) : Request(Id, Name);

internal sealed record Reply(long Id, byte[] Data, string Error = "") : IMessage;

namespace Checkpoint.Redis;

/// <summary>The first byte of a value in MessagePack. Redis knows neither its binary type nor its extensions.</summary>
/// <remarks>A short form has its length in the low bits of the tag, and an integer from -32 to 127 is its own tag.</remarks>
internal enum MessagePackTag
{
    ShortMap = 0x80,
    ShortArray = 0x90,
    ShortString = 0xa0,
    Nil = 0xc0,
    False = 0xc2,
    True = 0xc3,
    Float32 = 0xca,
    Float64 = 0xcb,
    Unsigned8 = 0xcc,
    Unsigned16 = 0xcd,
    Unsigned32 = 0xce,
    Unsigned64 = 0xcf,
    Signed8 = 0xd0,
    Signed16 = 0xd1,
    Signed32 = 0xd2,
    Signed64 = 0xd3,
    String8 = 0xd9,
    String16 = 0xda,
    String32 = 0xdb,
    Array16 = 0xdc,
    Array32 = 0xdd,
    Map16 = 0xde,
    Map32 = 0xdf,
    ShortNegative = 0xe0,
}

using System.Buffers;
using System.Text;
using KeraLua;

namespace Checkpoint.Redis;

/// <summary>An error of cjson, cmsgpack or struct, which the script can catch.</summary>
internal sealed class LibraryException(string message) : Exception(message);

/// <summary>One call of a function of cmsgpack or struct. It reads the arguments, and keeps the results within the limits.</summary>
/// <param name="name">Of the function, without its library.</param>
/// <param name="spend">Counts instructions, and checks the time.</param>
internal sealed class LibraryCall(string name, Lua lua, LuaValues values, LuaMemory memory, Action<double> spend)
{
    /// <summary>About as in Redis.</summary>
    private const int ResultsMax = 8000;

    private readonly ArrayBufferWriter<byte> _written = new();

    public Lua Lua => lua;

    public int ArgumentCount { get; } = lua.GetTop();

    public int ResultCount => lua.GetTop() - ArgumentCount;

    public int WrittenBytes => _written.WrittenCount;

    public ReadOnlySpan<byte> TopString => values.StringAt(-1);

    /// <summary>A number is converted as in Lua 5.1. The result is valid until the call ends.</summary>
    public ReadOnlySpan<byte> StringArgument(int index) => TypeOf(index) switch
    {
        LuaType.String => values.StringAt(index),
        LuaType.Number => Encoding.ASCII.GetBytes(TextOf(lua.ToNumber(index))),
        _ => throw WrongType(index, "string"),
    };

    public double NumberArgument(int index) =>
        index <= ArgumentCount && lua.IsNumber(index) ? lua.ToNumber(index) : throw WrongType(index, "number");

    public long OptionalInteger(int index, long usual) =>
        TypeOf(index) is LuaType.None or LuaType.Nil ? usual : (long)NumberArgument(index);

    public LibraryException BadArgument(int index, string why) => new($"bad argument #{index} to '{name}' ({why})");

    public void Spend(double instructions) => spend(instructions);

    /// <summary>Called before each value is pushed, because Lua checks neither its stack nor its memory during a callback.</summary>
    public void BeginResult()
    {
        if (ResultCount >= ResultsMax)
            throw new LibraryException($"too many results to {name}");
        ReserveStack();
        values.CheckMemory();
        spend(1);
    }

    /// <summary>Makes room for a key, its value and a copy of one of them.</summary>
    public void ReserveStack()
    {
        var hasRoom = lua.CheckStack(3);
        if (!hasRoom)
            throw new LibraryException("stack overflow");
    }

    public void Push(ReadOnlySpan<byte> text)
    {
        spend(text.Length / JsonEncoder.BytesPerInstruction);
        values.Push(text);
    }

    /// <summary>The arguments can name one string or table many times, so their size does not bound what is written.</summary>
    public void Write(params ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > memory.MaxBytes - WrittenBytes)
            throw memory.Exceeded;
        _written.Write(bytes);
    }

    public void PushWritten() => Push(_written.WrittenSpan);

    private static string TextOf(double number)
    {
        if (double.IsFinite(number))
            return NumberText.Rounded(number);
        var word = double.IsNaN(number) ? "nan" : "inf";
        return double.IsNegative(number) ? $"-{word}" : word;
    }

    /// <summary>The results lie above the arguments, and must not be taken for one that is missing.</summary>
    private LuaType TypeOf(int index) => index <= ArgumentCount ? lua.Type(index) : LuaType.None;

    private LibraryException WrongType(int index, string expected) =>
        BadArgument(index, $"{expected} expected, got {lua.TypeName(TypeOf(index))}");
}

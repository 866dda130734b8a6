using System.Buffers.Binary;

namespace Checkpoint.Redis;

/// <summary>One call of struct.pack or struct.size.</summary>
internal sealed class StructEncoder(LibraryCall call)
{
    /// <summary>The index of the last argument that was used. The first one is the format.</summary>
    private int _argument = 1;

    public void Pack()
    {
        var format = new StructFormat(call);
        while (format.HasMore)
            Write(format.Take());
        call.PushWritten();
    }

    public void Size()
    {
        var size = 0L;
        var format = new StructFormat(call, skipsUnknownLetters: true); // Redis is this lenient only here.
        while (format.HasMore)
        {
            var field = format.Take();
            if (field.Kind is StructKind.CountedString or StructKind.TerminatedString)
                throw call.BadArgument(1, "options 'c0' and 's' have no fixed size");
            size += field.PaddingAt(size) + field.SizeBytes;
        }

        call.Lua.PushNumber(size);
    }

    private static ulong BitsOf(StructKind kind, double number) => kind switch
    {
        StructKind.Float => BitConverter.SingleToUInt32Bits((float)number),
        StructKind.Double => BitConverter.DoubleToUInt64Bits(number),
        _ => number < 0 ? (ulong)(long)number : (ulong)number,
    };

    private void Write(StructField field)
    {
        if (field.Kind == StructKind.Filler)
        {
            WriteZeros(field.SizeBytes);
            return;
        }

        _argument++;
        if (field.Kind is StructKind.FixedString or StructKind.CountedString or StructKind.TerminatedString)
            WriteString(field, call.StringArgument(_argument));
        else
            WriteNumber(field, call.NumberArgument(_argument));
    }

    private void WriteString(StructField field, ReadOnlySpan<byte> text)
    {
        if (text.Length < field.SizeBytes)
            throw call.BadArgument(_argument, "string too short");
        call.Write(field.Kind == StructKind.FixedString ? text[..field.SizeBytes] : text);
        if (field.Kind == StructKind.TerminatedString)
            WriteZeros(1);
    }

    /// <summary>As in Redis, the bytes beyond the lowest eight are zeros, even for a negative number.</summary>
    private void WriteNumber(StructField field, double number)
    {
        Span<byte> widest = stackalloc byte[StructFormat.NumberMaxBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(widest, BitsOf(field.Kind, number));
        var bytes = widest[..field.SizeBytes];
        if (field.IsBigEndian)
            bytes.Reverse();
        WriteZeros(field.PaddingAt(call.WrittenBytes));
        call.Write(bytes);
    }

    private void WriteZeros(int count) => call.Write(stackalloc byte[count]);
}

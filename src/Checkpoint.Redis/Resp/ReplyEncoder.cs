using System.Globalization;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>Writes replies in RESP2 or RESP3.</summary>
internal sealed class ReplyEncoder(Action<ReadOnlySpan<byte>> write)
{
    private const int HeadBytesMax = 24;

    /// <summary>Each write takes a lock, so a shorter string is put together first.</summary>
    private const int ShortBytesMax = 256;

    public bool IsResp3 { get; set; }

    public void Write(Reply reply)
    {
        switch (reply)
        {
            case Reply.Bulk bulk:
                WriteBytes('$', bulk.Bytes.Span);
                break;
            case Reply.Status { Text: "OK" }:
                write("+OK\r\n"u8);
                break;
            case Reply.Status status:
                WriteLine('+', status.Text);
                break;
            case Reply.Number number:
                WriteHead(':', number.Value);
                break;
            case Reply.Null none:
                write(IsResp3 ? "_\r\n"u8 : none.IsList ? "*-1\r\n"u8 : "$-1\r\n"u8);
                break;
            case Reply.Error error:
                WriteLine('-', error.Text);
                break;
            case Reply.Verbatim text:
                WriteBytes(IsResp3 ? '=' : '$', Encoding.Latin1.GetBytes(IsResp3 ? $"{text.Format}:{text.Text}" : text.Text));
                break;
            case Reply.BigNumber number when IsResp3:
                WriteLine('(', number.Text);
                break;
            case Reply.BigNumber number:
                WriteBytes('$', Encoding.Latin1.GetBytes(number.Text));
                break;
            case Reply.Real real when IsResp3:
                WriteLine(',', real.Text);
                break;
            case Reply.Real real:
                WriteBytes('$', Encoding.ASCII.GetBytes(real.Text));
                break;
            case Reply.Pairs pairs when IsResp3:
                Write(new Reply.List([.. pairs.Items.Chunk(2).Select(pair => new Reply.List(pair))]));
                break;
            case Reply.NestedMap nested when IsResp3:
                Write(new Reply.Map([.. nested.Items.SelectMany(pair => ((Reply.List)pair).Items)]));
                break;
            case Reply.Set set when IsResp3:
                WriteHead('~', set.Items.Count);
                WriteAll(set.Items);
                break;
            case Reply.Map map when IsResp3:
                WriteHead('%', map.Items.Count / 2);
                WriteAll(map.Items);
                break;
            case Reply.List list:
                WriteHead(IsResp3 && list is Reply.Push ? '>' : '*', list.Items.Count);
                WriteAll(list.Items);
                break;
            default:
                WriteAll(((Reply.Several)reply).Replies);
                break;
        }
    }

    /// <summary>Begins a push whose last items the caller writes.</summary>
    public void WritePushStart(IReadOnlyList<Reply> first, int further)
    {
        WriteHead(IsResp3 ? '>' : '*', first.Count + further);
        WriteAll(first);
    }

    /// <returns>The length of the head.</returns>
    private static int FormatHead(char kind, long number, Span<byte> line)
    {
        line[0] = (byte)kind;
        number.TryFormat(line[1..], out var digits, provider: CultureInfo.InvariantCulture);
        "\r\n"u8.CopyTo(line[(1 + digits)..]);
        return digits + 3;
    }

    private void WriteAll(IReadOnlyList<Reply> replies)
    {
        foreach (var reply in replies)
            Write(reply);
    }

    /// <summary>The text may quote a client, and must not end the line early.</summary>
    private void WriteLine(char kind, string text) =>
        write(Encoding.Latin1.GetBytes($"{kind}{text.Replace('\r', ' ').Replace('\n', ' ')}\r\n"));

    private void WriteBytes(char kind, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > ShortBytesMax)
        {
            WriteHead(kind, bytes.Length);
            write(bytes);
            write("\r\n"u8);
            return;
        }

        Span<byte> whole = stackalloc byte[HeadBytesMax + ShortBytesMax];
        var length = FormatHead(kind, bytes.Length, whole);
        bytes.CopyTo(whole[length..]);
        length += bytes.Length;
        "\r\n"u8.CopyTo(whole[length..]);
        write(whole[..(length + 2)]);
    }

    private void WriteHead(char kind, long number)
    {
        Span<byte> line = stackalloc byte[HeadBytesMax];
        write(line[..FormatHead(kind, number, line)]);
    }
}

using System.Runtime.InteropServices;

namespace Checkpoint.Redis;

/// <summary>
/// Cuts a client's bytes into requests, however they arrive. It allocates for bytes that have come, not for lengths that they announce.
/// </summary>
internal sealed class RequestParser
{
    /// <summary>What an argument costs besides its bytes.</summary>
    public const int ArgumentOverhead = 32;

    private const int LineMaxBytes = 64 * 1024;

    /// <summary>The list of arguments serves the next request too, unless it has grown beyond this.</summary>
    private const int KeptArguments = 16;

    private List<byte>? _line;
    private List<byte[]> _arguments = [];
    private int _count;
    private byte[]? _argument;
    private int _length;
    private int _taken;
    private long _bytes;

    /// <summary>Of the arguments of one request. Their <see cref="ArgumentOverhead"/> may take as much again.</summary>
    public required int MaxBytes { get; set; }

    /// <summary>The first argument of an incomplete request, if that has come.</summary>
    public byte[]? Command => _arguments.FirstOrDefault();

    /// <summary>The memory of an incomplete request.</summary>
    public long Bytes => _bytes + (ArgumentOverhead * (long)_arguments.Count) + (_argument?.Length ?? 0) + (_line?.Count ?? 0);

    public static long BytesOf(byte[][] request)
    {
        var bytes = 0L;
        foreach (var argument in request)
            bytes += argument.Length + ArgumentOverhead;
        return bytes;
    }

    /// <summary>Consumes input up to the end of the next request.</summary>
    /// <returns>At least one argument; null if all input was consumed.</returns>
    /// <exception cref="WireFormatException">Nothing more can be read from this client.</exception>
    /// <exception cref="ReplyException">The request is too large, and nothing more can be read either.</exception>
    public byte[][]? Next(ref ReadOnlyMemory<byte> input)
    {
        while (!input.IsEmpty)
        {
            if (_argument is not null)
                input = input[TakeArgument(input.Span)..];
            else if (TryTakeLine(ref input, out var line))
                OnLine(line);
            if (_count == 0 || _arguments.Count < _count)
                continue;
            var request = _arguments.ToArray();
            _arguments.Clear();
            if (_arguments.Capacity > KeptArguments)
                _arguments = [];
            _count = 0;
            _bytes = 0;
            return request;
        }

        return null;
    }

    private bool TryTakeLine(ref ReadOnlyMemory<byte> input, out ReadOnlySpan<byte> line)
    {
        var end = input.Span.IndexOf((byte)'\n');
        line = end < 0 ? input.Span : input.Span[..end];
        input = end < 0 ? default : input[(end + 1)..];
        if (line.Length + (_line?.Count ?? 0) > Math.Min(LineMaxBytes, MaxBytes))
            throw new WireFormatException("too big inline request");
        if (end < 0 || _line is not null)
        {
            (_line ??= []).AddRange(line);
            if (end < 0)
                return false;
            line = CollectionsMarshal.AsSpan(_line);
            _line = null;
        }

        line = line.TrimEnd((byte)'\r');
        return true;
    }

    private void OnLine(ReadOnlySpan<byte> line)
    {
        if (_count > 0)
            BeginArgument(line);
        else if (line is [(byte)'*', .. var digits])
            _count = digits.TryInteger() switch
            {
                null or > int.MaxValue => throw new WireFormatException("invalid multibulk length"),
                var count => (int)Math.Max(0, count.Value),
            };
        else
            _count = (_arguments = InlineRequest.Split(line)).Count;
    }

    private void BeginArgument(ReadOnlySpan<byte> line)
    {
        if (line is not [(byte)'$', .. var digits])
            throw new WireFormatException($"expected '$', got '{(line.IsEmpty ? ' ' : (char)line[0])}'");
        if (digits.TryInteger() is not (>= 0 and var length))
            throw new WireFormatException("invalid bulk length");
        if (length > MaxBytes - _bytes || _arguments.Count == MaxBytes / ArgumentOverhead)
            throw ReplyException.TooLarge(
                $"Protocol error: invalid bulk length: this connection's requests may have {MaxBytes} bytes and {MaxBytes / ArgumentOverhead} arguments");
        (_argument, _length, _taken) = ([], (int)length, 0);
    }

    /// <returns>The number of bytes consumed.</returns>
    private int TakeArgument(ReadOnlySpan<byte> input)
    {
        if (_taken == 0 && input.Length >= _length + 2L && input[_length..].StartsWith("\r\n"u8))
        {
            EndArgument(input[.._length].ToArray());
            return _length + 2;
        }

        if (_taken < _length)
        {
            var count = Math.Min(input.Length, _length - _taken);
            if (_taken + count > _argument!.Length)
                Array.Resize(ref _argument, Math.Min(_length, 2 * (_taken + count)));
            input[..count].CopyTo(_argument.AsSpan(_taken));
            _taken += count;
            return count;
        }

        if (input[0] != "\r\n"u8[_taken++ - _length])
            throw new WireFormatException("expected CRLF after an argument");
        if (_taken == _length + 2)
            EndArgument(_argument!);
        return 1;
    }

    private void EndArgument(byte[] argument)
    {
        _arguments.Add(argument);
        _argument = null;
        _bytes += argument.Length;
    }
}

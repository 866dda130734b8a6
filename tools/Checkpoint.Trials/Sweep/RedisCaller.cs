using System.Net;
using System.Net.Sockets;
using System.Text;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Trials.Sweep;

/// <summary>A Redis client that costs next to nothing: it blocks, encodes its commands beforehand, and only skips the replies.</summary>
internal sealed class RedisCaller : IDisposable
{
    private const int Variants = 256;

    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveTimeout = 60_000 };
    private readonly StreamReader _replies;
    private readonly SweepSetting _setting;
    private readonly string _value;
    private readonly char[] _skipped = new char[64 * 1024];
    private readonly bool _isPeer;

    /// <param name="password">Null for the peer.</param>
    public RedisCaller(int port, string? password, SweepSetting setting)
    {
        _socket.Connect(IPAddress.Loopback, port);
        _replies = new StreamReader(new NetworkStream(_socket), Encoding.Latin1, detectEncodingFromByteOrderMarks: false, _skipped.Length);
        _setting = setting;
        _value = Encoding.Latin1.GetString(setting.Value);
        _isPeer = password is null;
        if (password is not null)
            Send(Encode($"AUTH {password}", () => 0));
    }

    /// <summary>Replaces the content of the database with a key and an element of each collection for each section.</summary>
    public void Fill()
    {
        const string Commands =
            "SET key:{n} {v}; HSET hash {n} {v}; SADD set {n}; ZADD sorted {n} {n}; RPUSH list {v}; XADD stream * f {v}";
        Send(Encode("FLUSHDB", () => 0));
        foreach (var numbers in Enumerable.Range(0, _setting.Scale.Sections).Chunk(20))
        {
            var steps = numbers.Select(number => Encode(Commands, () => number)).ToList();
            Send(([.. steps.SelectMany(step => step.Bytes)], steps.Sum(step => step.Replies)));
        }

        Send(Encode("XGROUP CREATE stream group $", () => 0));
    }

    /// <summary>Encodes the step now, so that this is not timed.</summary>
    public SweepCall Prepare(string name, RedisStep step)
    {
        var commands = _isPeer && step.Waits ? $"{step.Commands}; WAIT 2 0" : step.Commands;
        var choices = 0;
        var variants = Enumerable.Range(0, Math.Max(1, Variants / (step.Units ?? 1)))
            .Select(_ => Encode(commands, () => _setting.Choose(choices++)))
            .ToList();
        return SweepCall.Counting(name, step, number =>
        {
            var items = Send(variants[number % variants.Count]);
            return new(step.Units ?? items);
        });
    }

    public void Dispose()
    {
        _replies.Dispose();
        _socket.Dispose();
    }

    private (byte[] Bytes, int Replies) Encode(string commands, Func<int> choose)
    {
        var encoded = commands.Split("; ").Select(command => RespClient.Encode([.. command.Split(' ').Select(Expand)])).ToList();
        return (Encoding.Latin1.GetBytes(string.Concat(encoded)), encoded.Count);

        // An underscore stands for a space within a script.
        string Expand(string word) => word == "{v}" ? _value : word.Replace("{n}", $"{choose()}").Replace('_', ' ');
    }

    /// <returns>The number of items in the last array of the replies.</returns>
    private int Send((byte[] Bytes, int Replies) step)
    {
        var items = 0;
        _socket.Send(step.Bytes);
        for (var left = step.Replies; left > 0; left--)
        {
            var line = _replies.ReadLine() ?? throw new TrialException("a Redis server has ended the connection");
            if (line[0] == '-')
                throw new TrialException($"a Redis server has answered {line}");
            var count = line[0] is '*' or '$' ? int.Parse(line.AsSpan(1), CultureInfo.InvariantCulture) : -1;
            if (line[0] == '*')
            {
                items = Math.Max(0, count);
                left += items;
            }
            else if (count >= 0)
            {
                Skip(count + "\r\n".Length);
            }
        }

        return items;
    }

    private void Skip(int characters)
    {
        for (var left = characters; left > 0; left -= _skipped.Length)
            _replies.ReadBlock(_skipped, 0, Math.Min(left, _skipped.Length));
    }
}

using System.Text;

namespace Checkpoint.Redis;

/// <summary>One connection's channels and patterns. Only <see cref="Sentinel"/> publishes messages. Thread-safe.</summary>
internal sealed class Subscriptions
{
    private const int CountMax = 16;

    private readonly List<(string Name, bool IsPattern)> _all = [];

    public bool IsEmpty => _all.Count == 0;

    public int CountOf(bool isPattern)
    {
        lock (_all)
            return _all.Count(subscription => subscription.IsPattern == isPattern);
    }

    public Reply Add(byte[][] arguments, bool isPattern)
    {
        var wanted = arguments.Skip(1).Select(name => (Name: Glob.Checked(name).Text(), isPattern)).ToList();
        lock (_all)
        {
            if (_all.Union(wanted).Count() > CountMax)
                throw new ReplyException($"ERR a connection may have {CountMax} subscriptions");
            return new Reply.Several(wanted.ConvertAll(subscription =>
            {
                if (!_all.Contains(subscription))
                    _all.Add(subscription);
                return new Reply.Push([arguments[0].Keyword(), subscription.Name, _all.Count]);
            }));
        }
    }

    public Reply Remove(byte[][] arguments, bool isPattern)
    {
        lock (_all)
        {
            List<string> names = arguments.Length > 1
                ? [.. arguments.Skip(1).Select(Argument.Text)]
                : [.. _all.Where(subscription => subscription.IsPattern == isPattern).Select(subscription => subscription.Name)];
            if (names.Count == 0)
                return new Reply.Push([arguments[0].Keyword(), Reply.Nil, _all.Count]);
            return new Reply.Several(names.ConvertAll(name =>
            {
                _all.Remove((name, isPattern));
                return new Reply.Push([arguments[0].Keyword(), name, _all.Count]);
            }));
        }
    }

    public Reply MessagesOf(string channel, string message)
    {
        lock (_all)
            return new Reply.Several(
            [
                .. from one in _all
                   where one.IsPattern
                       ? Glob.Matches(Encoding.Latin1.GetBytes(one.Name), Encoding.Latin1.GetBytes(channel))
                       : one.Name == channel
                   select new Reply.Push(one.IsPattern ? ["pmessage", one.Name, channel, message] : ["message", channel, message]),
            ]);
    }
}

using System.Text;
using Checkpoint.Redis;

namespace Checkpoint.Simulation;

/// <summary>Judges RPUSH and BLPOP for a <see cref="SimRedisChecker"/>, by a model of the lists.</summary>
internal sealed class SimRedisLists(SimWorld world)
{
    public static readonly string[] Keys = ["q0", "q1"];

    private readonly Dictionary<string, Queue<string>> _lists = Keys.ToDictionary(key => key, _ => new Queue<string>());

    public void Apply(SimRedisCommand command)
    {
        command.Version = 0;
        if (command.Name == "rpush")
        {
            _lists[command.Key].Enqueue(command.Value);
            return;
        }

        var list = command.Arguments[1..^1].Select(key => _lists[key.Text()]).FirstOrDefault(one => one.Count > 0);
        if (list is null || command.Reply is not (null or Reply.Error))
            world.Checker.Fail("X11", $"{command} takes an element that is gone, or takes one after its reply");
        command.Taken = list!.Dequeue();
    }

    /// <param name="reply">It is no error.</param>
    public void OnReply(SimRedisCommand command, Reply reply)
    {
        var element = reply is Reply.List { Items: [_, Reply.Bulk bulk] } ? Encoding.ASCII.GetString(bulk.Bytes.Span) : null;
        if (element != command.Taken)
            world.Checker.Fail("X11", $"{command} gets '{element}', and has taken '{command.Taken}'");
    }
}

using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>The writes that a test wants to end in TIMEOUT.</summary>
internal sealed class PlannedTimeouts
{
    private readonly Lock _gate = new();
    private readonly List<(CheckpointName Name, bool IsApplied)> _planned = [];

    public void Add(CheckpointName name, bool isApplied)
    {
        lock (_gate)
            _planned.Add((name, isApplied));
    }

    /// <returns>Whether the write is applied; null if no timeout is planned for this checkpoint.</returns>
    private bool? Take(CheckpointName name)
    {
        lock (_gate)
        {
            var index = _planned.FindIndex(planned => planned.Name.Equals(name));
            if (index < 0)
                return null;
            var isApplied = _planned[index].IsApplied;
            _planned.RemoveAt(index);
            return isApplied;
        }
    }

    /// <summary>Carries out the plans in one session.</summary>
    internal sealed class InSession(PlannedTimeouts plans)
    {
        private readonly Dictionary<ulong, CheckpointName> _opening = [];
        private readonly Dictionary<ulong, CheckpointName> _handles = [];
        private readonly HashSet<ulong> _unanswered = [];

        /// <returns>The answer to a request that is lost; null if the session is to get the message.</returns>
        public SessionProtocol.Answer? OnHeard(SessionProtocol.IMessage message)
        {
            switch (message)
            {
                case SessionProtocol.Request { Command: SessionProtocol.Open open } request:
                    _opening[request.Id] = open.Name;
                    break;
                case SessionProtocol.Request { Command: SessionProtocol.Close close }:
                    _handles.Remove(close.Handle);
                    break;
                case SessionProtocol.Request { Command: SessionProtocol.Change { Op: ContentOp.Transaction { Changes.Count: 0 } } }:
                    break; // A new leader sends this by itself, and the test means a write of its program.
                case SessionProtocol.Request { Command: SessionProtocol.Change change } request
                    when _handles.TryGetValue(change.Handle, out var name) && plans.Take(name) is { } isApplied:
                    if (!isApplied)
                        return TimeoutOf(request.Id);
                    _unanswered.Add(request.Id);
                    break;
            }

            return null;
        }

        /// <returns>What the client gets.</returns>
        public SessionProtocol.IMessage OnTold(SessionProtocol.IMessage message)
        {
            if (message is not SessionProtocol.Answer answer)
                return message;
            if (_opening.Remove(answer.Id, out var name) && answer.Body is SessionProtocol.Opened opened)
                _handles[opened.Handle] = name;
            return _unanswered.Remove(answer.Id) ? TimeoutOf(answer.Id) : answer;
        }

        private static SessionProtocol.Answer TimeoutOf(ulong request) =>
            new(request, AisStatus.Timeout, "the test has planned this timeout");
    }
}

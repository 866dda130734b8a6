using Checkpoint.Actors.Dispatch;
using Checkpoint.Host.Gateway;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Relay;

/// <summary>
/// Watches the processes of a relay's clients. A host that dies takes the farewells of its sessions with it, and the other hosts would keep
/// their handles for the grace period. So the end of a program is reported, for its present sessions and for those that it has lost. Thread-safe.
/// </summary>
/// <param name="report">Told each session that nobody will continue. It may block.</param>
internal sealed class WatchedPrograms(Action<SessionId> report) : IDisposable
{
    /// <summary>Older sessions of one process are forgotten.</summary>
    private const int LostMax = 1024;

    private readonly EventLoop _events = new(TimeSpan.Zero);
    private readonly Dictionary<int, Watched> _programs = [];

    public void Add(RelayedSession session)
    {
        lock (_programs)
        {
            if (!_programs.TryGetValue(session.Process, out var program))
            {
                program = new();
                program.Watch = ProcessWatch.Watch(_events, session.Process, () => ThreadPool.QueueUserWorkItem(_ => OnEnded(session.Process, program)));
                _programs.Add(session.Process, program);
            }

            program.Sessions.Add(session);
        }
    }

    public void Remove(RelayedSession session)
    {
        if (session.IsFinal)
            report(session.Id);
        lock (_programs)
        {
            if (!_programs.TryGetValue(session.Process, out var program) || !program.Sessions.Contains(session))
                return;
            program.Sessions.Remove(session);
            if (!session.IsFinal)
                program.Lost.Enqueue(session.Id);
            if (program.Lost.Count > LostMax)
                program.Lost.Dequeue();
            if (program.Sessions.Count > 0 || (program.Lost.Count > 0 && program.Watch is not null))
                return;
            program.Watch?.Dispose();
            _programs.Remove(session.Process);
        }
    }

    public void Dispose() => _events.Dispose();

    private void OnEnded(int process, Watched program)
    {
        lock (_programs)
        {
            if (_programs.GetValueOrDefault(process) != program)
                return;
            _programs.Remove(process);
        }

        // A forked child may keep the socket open.
        foreach (var session in program.Sessions)
            session.CloseClient();
        foreach (var id in program.Sessions.Select(session => session.Id).Concat(program.Lost))
            report(id);
    }

    private sealed class Watched
    {
        /// <summary>Null if the kernel cannot tell, as for a process in another PID namespace.</summary>
        public IDisposable? Watch { get; set; }

        public HashSet<RelayedSession> Sessions { get; } = [];

        public Queue<SessionId> Lost { get; } = new();
    }
}

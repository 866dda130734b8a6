using Checkpoint.Client.Connection;
using Checkpoint.Protocol;
using Xunit.Abstractions;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Client;

/// <summary>The simulation has no <see cref="ConnectionState"/>, so random scripts check its invariants.</summary>
public sealed class ConnectionWalkTests(ITestOutputHelper output)
{
    private static readonly AisStatus[] Failures = [AisStatus.TryAgain, AisStatus.Timeout, AisStatus.Unavailable, AisStatus.NotExist];

    [Fact(DisplayName = "Random calls, answers and lost hosts break no invariant, and each call has its answer by its deadline")]
    public void Random_scripts()
    {
        var random = Seed.Printed(output);
        for (var round = 0; round < 200; round++)
        {
            var walk = new Walk(random);
            for (var step = 0; step < 200; step++)
                walk.Step();
            walk.Script.Pass(Walk.TimeoutSeconds);

            Assert.All(walk.Calls, call => Assert.True(call.IsAnswered));
            walk.Script.Close();
        }
    }

    /// <summary>Plays an application, and hosts that answer in any order.</summary>
    private sealed class Walk(Random random)
    {
        public const int TimeoutSeconds = 3;

        private readonly List<Request> _unanswered = [];
        private ulong _lastRemote;

        public ConnectionScript Script { get; } = new();

        public List<Call> Calls { get; } = [];

        public void Step()
        {
            switch (random.Next(100))
            {
                case < 35:
                    Calls.Add(Script.Submit(NextCommand(), TimeoutSeconds));
                    break;
                case < 70 when _unanswered.Count > 0:
                    AnswerOne();
                    break;
                case < 80:
                    Script.Welcome(outstandingMax: random.Next(1, 8));
                    break;
                case < 90:
                    Script.Pass(random.NextDouble() / 2);
                    break;
                case < 94:
                    Script.Hear(new Heartbeat(default(SessionId).FenceKey, IsAnswer: true));
                    break;
                case < 96 when Calls.Count > 0:
                    Script.Cancel(Calls[random.Next(Calls.Count)]);
                    break;
                case < 98:
                    Script.Hear(new Farewell(AisStatus.TryAgain, "the host leaves"));
                    break;
                default:
                    Script.Lose();
                    break;
            }

            _unanswered.AddRange(Script.TakeRequests());
            if (Script.Take<ConnectionEffect.Leave>().Count > 0)
                _unanswered.Clear();
        }

        /// <summary>Handles are numbered from 1, so some of these calls name one that is closed, or not open yet.</summary>
        private Command NextCommand()
        {
            var handle = (ulong)random.Next(1, 5);
            return random.Next(12) switch
            {
                < 2 => new Open(ConnectionScript.Name, OpenFlags.Read | OpenFlags.Write, null),
                < 6 => Script.Write(handle, 0),
                < 8 => new Read(handle, [new ReadElement(default, 0, 1)]),
                < 10 => new Track(handle, On: random.Next(3) > 0),
                10 => new Unlink(ConnectionScript.Name),
                _ => new Close(handle),
            };
        }

        private void AnswerOne()
        {
            var request = _unanswered[random.Next(_unanswered.Count)];
            _unanswered.Remove(request);
            if (random.Next(5) == 0)
                Script.Answer(request, Failures[random.Next(Failures.Length)]);
            else if (request.Command is Open or Attach)
                Script.AnswerOpened(request, ++_lastRemote);
            else
                Script.Answer(request, AisStatus.Ok);
        }
    }
}

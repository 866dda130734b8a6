using System.Runtime.CompilerServices;
using Checkpoint.Client;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;
using Xunit;

namespace Checkpoint.Tests.Client;

/// <summary>The rules of the connection, each as a transcript without a network.</summary>
public sealed class ConnectionStateTests
{
    private readonly ConnectionScript _script = new();

    [Fact(DisplayName = "A call made before a host serves waits, and is sent once when one does")]
    public void Waits_for_a_host()
    {
        var call = _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name));
        Assert.Empty(_script.TakeRequests());

        _script.Welcome();

        var request = Assert.Single(_script.TakeRequests());
        Assert.Equal(new SessionProtocol.Unlink(ConnectionScript.Name), request.Command);
        _script.Answer(request, AisStatus.Ok);
        Assert.Equal(AisStatus.Ok, ConnectionScript.StatusOf(call));
    }

    [Fact(DisplayName = "A client that no host has served for an hour has tried every two seconds, and goes on when one comes")]
    public void An_hour_alone()
    {
        _script.Pass(3600);
        Assert.InRange(_script.Take<ConnectionEffect.Join>().Count, 1_700, 2_000);
        _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name));

        Assert.True(_script.Welcome());

        Assert.Single(_script.TakeRequests());
    }

    [Fact(DisplayName = "Calls that end while no host serves are not kept until one does; those that still wait keep their order")]
    public void Ended_calls_are_dropped()
    {
        _script.Submit(new SessionProtocol.Unlink("first"));
        var ended = Cancelled();
        _script.Submit(new SessionProtocol.Unlink("second"));
        for (var count = 0; count < 100; count++)
            Cancelled();

        GC.Collect();

        Assert.False(ended.IsAlive);
        _script.Welcome();
        Assert.Equal([new SessionProtocol.Unlink("first"), new SessionProtocol.Unlink("second")], _script.TakeRequests().Select(request => request.Command));

        [MethodImpl(MethodImplOptions.NoInlining)]
        WeakReference Cancelled()
        {
            var call = _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name));
            _script.Cancel(call);
            return new(call);
        }
    }

    [Fact(DisplayName = "A call that was never sent ends in TRY_AGAIN at its deadline, and says why")]
    public void Unsent_is_try_again()
    {
        var call = _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name), seconds: 2);

        _script.Pass(1.9);
        Assert.False(call.IsAnswered);
        _script.Pass(0.2);

        Assert.Equal(AisStatus.TryAgain, ConnectionScript.StatusOf(call));
        Assert.Contains("not connected", ConnectionScript.ReasonOf(call), StringComparison.Ordinal);
        _script.Welcome();
        Assert.Empty(_script.TakeRequests());
    }

    [Fact(DisplayName = "A sent call without an answer ends in TIMEOUT at its deadline")]
    public void Unanswered_is_timeout()
    {
        _script.Welcome();
        var call = _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name), seconds: 0.5);

        _script.Pass(0.6);

        Assert.Equal(AisStatus.Timeout, ConnectionScript.StatusOf(call));
    }

    [Fact(DisplayName = "A read passes by the session only through an attached handle with READ, and never past a change without an answer")]
    public void Reads_beside_the_session()
    {
        _script.Welcome();
        var handle = _script.Open();
        Assert.Equal(ConnectionScript.Incarnation, _script.ReadableBeside(handle));
        Assert.Null(_script.ReadableBeside(_script.Open(OpenFlags.Write)));

        _script.Submit(new SessionProtocol.Read(handle, [new ReadElement(new SectionId("s"), 0, 1)]));
        Assert.NotNull(_script.ReadableBeside(handle));
        _script.TakeRequests();
        _script.Submit(_script.Write(handle, 0));
        Assert.Null(_script.ReadableBeside(handle));
        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.Ok);
        Assert.NotNull(_script.ReadableBeside(handle));

        _script.Submit(_script.Write(handle, 0), seconds: 0.5);
        _script.Pass(0.6); // Its fate is unknown, and stays so.
        Assert.NotNull(_script.ReadableBeside(handle));
        _script.Lose();
        Assert.Null(_script.ReadableBeside(handle));
        _script.Welcome();
        Assert.Null(_script.ReadableBeside(handle)); // It is not attached yet.
    }

    [Fact(DisplayName = "What was closed before it began joins nobody")]
    public void Closed_before_it_began()
    {
        _script.Close();
        _script.Take<ConnectionEffect.StatusChanged>();

        _script.Start();

        Assert.Empty(_script.Take<ConnectionEffect.Join>());
    }

    [Fact(DisplayName = "A call without limit has no deadline")]
    public void Without_limit()
    {
        _script.Welcome();
        var call = _script.SubmitWithoutLimit(new SessionProtocol.Unlink(ConnectionScript.Name));

        _script.Pass(0.2);

        Assert.False(call.IsAnswered);
    }

    [Fact(DisplayName = "What was in flight when the host died ends in TIMEOUT and is never sent again; what was not sent goes to the next host, in order")]
    public void At_most_once()
    {
        _script.Welcome(outstandingMax: 2);
        var handle = _script.Open();
        var sent = Enumerable.Range(0, 2).Select(i => _script.Submit(_script.Write(handle, i))).ToList();
        var waiting = Enumerable.Range(2, 3).Select(i => _script.Submit(_script.Write(handle, i))).ToList();
        Assert.Equal(2, _script.TakeRequests().Count);

        _script.Lose();

        Assert.All(sent, call => Assert.Equal(AisStatus.Timeout, ConnectionScript.StatusOf(call)));
        Assert.All(waiting, call => Assert.False(call.IsAnswered));
        _script.Welcome(outstandingMax: 10);
        var attach = Assert.Single(_script.TakeRequests());
        Assert.IsType<SessionProtocol.Attach>(attach.Command);
        _script.AnswerOpened(attach, remote: 900);
        Assert.Empty(_script.TakeRequests()); // R3
        _script.Hear(new SessionProtocol.Heartbeat(default(SessionId).FenceKey, IsAnswer: true));
        Assert.Equal([2, 3, 4], _script.TakeRequests().Select(ConnectionScript.OffsetOf));
    }

    [Fact(DisplayName = "A read that was in flight when the host died is asked again at the next one, whatever later calls on its handle were answered")]
    public void Reads_again()
    {
        _script.Welcome();
        var handle = _script.Open();
        var question = _script.Submit(new SessionProtocol.ListCheckpoints());
        var status = _script.Submit(new SessionProtocol.GetStatus(handle));
        var change = _script.Submit(_script.Write(handle, 1));
        var read = _script.Submit(new SessionProtocol.ReadSection(handle, new SectionId("s"), ReadElement.Whole));
        _script.Submit(new SessionProtocol.GetStatus(handle));
        var sent = _script.TakeRequests();
        Assert.Equal(5, sent.Count);
        _script.Answer(sent[4], AisStatus.NotExist);

        _script.Lose();

        Assert.Equal(AisStatus.Timeout, ConnectionScript.StatusOf(change));
        Assert.False(question.IsAnswered || status.IsAnswered || read.IsAnswered);
        _script.Welcome();
        var (attach, asked) = (_script.TakeRequests() is [var first, var second] && first.Command is SessionProtocol.Attach ? (first, second) : default);
        Assert.IsType<SessionProtocol.ListCheckpoints>(asked.Command);
        _script.AnswerOpened(attach, remote: 900);
        var again = _script.TakeRequests();
        Assert.Equal([new SessionProtocol.GetStatus(900), again[^1].Command], again.Select(request => request.Command));
        Assert.Equal(900UL, Assert.IsType<SessionProtocol.ReadSection>(again[^1].Command).Handle);
        _script.Answer(again[^1], AisStatus.NotExist);
        Assert.Equal(AisStatus.NotExist, ConnectionScript.StatusOf(read));
    }

    [Fact(DisplayName = "Of many handles a few are attached at a time, and one that the application calls goes first")]
    public void Reattaches_few_at_a_time()
    {
        _script.Welcome();
        var handles = Enumerable.Range(0, 50).Select(_ => _script.Open()).ToList();
        _script.Lose();
        _script.Welcome();
        Assert.Equal(4, _script.TakeRequests().Count);

        _script.Submit(new SessionProtocol.GetStatus(handles[^1]));
        _script.AnswerOpened(Assert.Single(_script.TakeRequests()), remote: 77);

        Assert.Equal(new SessionProtocol.GetStatus(77), Assert.Single(_script.TakeRequests()).Command);
    }

    [Fact(DisplayName = "A handle is attached by its incarnation, without CREATE, and keeps its number for the application")]
    public void Reattaches_by_incarnation()
    {
        _script.Welcome();
        var handle = _script.Open(OpenFlags.Read | OpenFlags.Create);

        _script.Lose();
        _script.Welcome();

        var attach = Assert.Single(_script.TakeRequests());
        Assert.Equal(new SessionProtocol.Attach(ConnectionScript.Name, ConnectionScript.Incarnation, OpenFlags.Read), attach.Command);
        _script.AnswerOpened(attach, remote: 77);
        _script.Submit(new SessionProtocol.GetStatus(handle));
        Assert.Equal(new SessionProtocol.GetStatus(77), Assert.Single(_script.TakeRequests()).Command);
    }

    [Fact(DisplayName = "What was being closed when its host died is closed, and not attached again: it would take the place of another program's handle")]
    public void A_close_that_is_lost()
    {
        _script.Welcome();
        var handle = _script.Open();
        var close = _script.Submit(new SessionProtocol.Close(handle));
        var after = _script.Submit(new SessionProtocol.GetStatus(handle));
        Assert.Equal(2, _script.TakeRequests().Count);

        _script.Lose();

        Assert.Equal(AisStatus.Ok, ConnectionScript.StatusOf(close));
        Assert.Equal(AisStatus.BadHandle, ConnectionScript.StatusOf(after));
        _script.Welcome();
        Assert.Empty(_script.TakeRequests());
    }

    [Fact(DisplayName = "A handle whose close the host answered with TIMEOUT is not attached again either: it may be closed")]
    public void A_close_of_unknown_outcome()
    {
        _script.Welcome();
        var close = _script.Submit(new SessionProtocol.Close(_script.Open()));
        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.Timeout);
        Assert.Equal(AisStatus.Timeout, ConnectionScript.StatusOf(close));

        _script.Lose();
        _script.Welcome();

        Assert.Empty(_script.TakeRequests());
    }

    [Fact(DisplayName = "A handle whose checkpoint is gone answers BAD_HANDLE, to what waited and to what comes")]
    public void Gone_is_bad_handle()
    {
        _script.Welcome();
        var handle = _script.Open();
        _script.Lose();
        var waiting = _script.Submit(new SessionProtocol.GetStatus(handle));
        _script.Welcome();

        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.NotExist);

        Assert.Equal(AisStatus.BadHandle, ConnectionScript.StatusOf(waiting));
        Assert.Equal(AisStatus.BadHandle, ConnectionScript.StatusOf(_script.Submit(new SessionProtocol.GetStatus(handle))));
        Assert.Empty(_script.TakeRequests());
    }

    [Theory(DisplayName = "An attach that is refused for the moment is tried again after a pause")]
    [InlineData(AisStatus.TryAgain)]
    [InlineData(AisStatus.Timeout)]
    public void Attach_is_retried(AisStatus refusal)
    {
        _script.Welcome();
        _script.Open();
        _script.Lose();
        _script.Welcome();
        _script.Answer(Assert.Single(_script.TakeRequests()), refusal);
        Assert.Empty(_script.TakeRequests());

        _script.Pass(0.15);

        Assert.IsType<SessionProtocol.Attach>(Assert.Single(_script.TakeRequests()).Command);
    }

    [Fact(DisplayName = "Silence beyond the limit moves the client, avoiding the silent host; a word in time does not")]
    public void Silence_moves()
    {
        _script.Welcome();
        _script.Pass(0.9);
        _script.Hear(new SessionProtocol.Heartbeat(1, true));
        _script.Pass(0.9);
        Assert.Empty(_script.Take<ConnectionEffect.Join>());

        _script.Pass(0.2);

        Assert.Equal(ConnectionScript.Host, Assert.Single(_script.Take<ConnectionEffect.Join>()).Avoid);
    }

    [Fact(DisplayName = "Own standstill is not the host's silence")]
    public void Own_standstill()
    {
        _script.Welcome();
        _script.PassAtOnce(30);
        Assert.Empty(_script.Take<ConnectionEffect.Join>());

        _script.Pass(0.6);

        Assert.Single(_script.Take<ConnectionEffect.Join>());
    }

    [Fact(DisplayName = "It beats at the host's interval and answers the host's beats")]
    public void Beats()
    {
        _script.Welcome();
        Assert.Equal(1, _script.TakeBeats()); // It asks for causes.
        _script.Pass(0.05);
        Assert.Equal(1, _script.TakeBeats());

        for (var i = 0; i < 20; i++)
        {
            _script.Pass(0.05);
            _script.Hear(new SessionProtocol.Heartbeat((ulong)i, IsAnswer: false));
        }

        // 20 answers, and own beats in 1 s: each third of the silence, since that is shorter than the host's interval.
        Assert.InRange(_script.TakeBeats(), 22, 24);
    }

    [Fact(DisplayName = "After a farewell nothing is sent, what is in flight is waited for, and refusals of the leaver go to the next host in order")]
    public void Graceful_farewell()
    {
        _script.Welcome();
        var handle = _script.Open();
        var calls = Enumerable.Range(0, 3).Select(i => _script.Submit(_script.Write(handle, i))).ToList();
        var requests = _script.TakeRequests();
        _script.Hear(new SessionProtocol.Farewell(AisStatus.TryAgain, "stopping"));
        calls.Add(_script.Submit(_script.Write(handle, 3)));

        _script.Answer(requests[0], AisStatus.Ok);
        _script.Answer(requests[2], AisStatus.TryAgain);
        Assert.Empty(_script.Take<ConnectionEffect.Join>());
        _script.Answer(requests[1], AisStatus.TryAgain);

        Assert.Single(_script.Take<ConnectionEffect.Join>());
        Assert.True(Assert.Single(_script.Take<ConnectionEffect.Leave>()).SaysFarewell);
        Assert.Equal(AisStatus.Ok, ConnectionScript.StatusOf(calls[0]));
        _script.Welcome();
        _script.AnswerOpened(Assert.Single(_script.TakeRequests()), remote: 5);
        Assert.Equal([1, 2, 3], _script.TakeRequests().Select(ConnectionScript.OffsetOf));
    }

    [Fact(DisplayName = "A refusal of the leaver is not put behind a later call that was done")]
    public void Refusal_keeps_order()
    {
        _script.Welcome();
        var handle = _script.Open();
        var calls = Enumerable.Range(0, 2).Select(i => _script.Submit(_script.Write(handle, i))).ToList();
        var requests = _script.TakeRequests();
        _script.Hear(new SessionProtocol.Farewell(AisStatus.TryAgain, "stopping"));

        _script.Answer(requests[0], AisStatus.TryAgain);
        _script.Answer(requests[1], AisStatus.Ok);

        Assert.Equal([AisStatus.TryAgain, AisStatus.Ok], calls.Select(ConnectionScript.StatusOf));
    }

    [Fact(DisplayName = "A host that a view left out is left at once; it hears no farewell, which would close what is attached elsewhere")]
    public void Left_out_host()
    {
        _script.Welcome();
        var call = _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name));

        _script.Hear(new SessionProtocol.Farewell(AisStatus.Unavailable, "view 8 left it out"));

        Assert.Equal(AisStatus.Timeout, ConnectionScript.StatusOf(call));
        Assert.Single(_script.Take<ConnectionEffect.Join>());
        Assert.False(Assert.Single(_script.Take<ConnectionEffect.Leave>()).SaysFarewell);
    }

    [Fact(DisplayName = "A leaver that goes on for too long is left, and what it has ends in TIMEOUT")]
    public void Farewell_has_a_limit()
    {
        _script.Welcome();
        var call = _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name));
        _script.Hear(new SessionProtocol.Farewell(AisStatus.TryAgain, "stopping"));

        for (var i = 0; i < 6; i++)
        {
            _script.Pass(0.4);
            _script.Hear(new SessionProtocol.Heartbeat((ulong)i, true));
        }

        Assert.Equal(AisStatus.Timeout, ConnectionScript.StatusOf(call));
        Assert.Single(_script.Take<ConnectionEffect.Join>());
    }

    [Fact(DisplayName = "What an abandoned open opened is closed again")]
    public void Late_open_is_given_back()
    {
        _script.Welcome();
        var call = _script.Submit(new SessionProtocol.Open(ConnectionScript.Name, OpenFlags.Read, null), seconds: 1);
        var request = Assert.Single(_script.TakeRequests());
        _script.Cancel(call);
        Assert.Equal(AisStatus.Interrupt, ConnectionScript.StatusOf(call));

        _script.AnswerOpened(request, remote: 41);

        Assert.Equal(new SessionProtocol.Close(41), Assert.Single(_script.TakeRequests()).Command);
    }

    [Theory(DisplayName = "The close of an abandoned open is made again when it fails, in its own session only:")]
    [InlineData(AisStatus.TryAgain)]
    [InlineData(AisStatus.Timeout)]
    public void Late_open_is_given_back_again(AisStatus failure)
    {
        _script.Welcome();
        _script.Cancel(_script.Submit(new SessionProtocol.Open(ConnectionScript.Name, OpenFlags.Read, null)));
        _script.AnswerOpened(Assert.Single(_script.TakeRequests()), remote: 41);

        _script.Answer(Assert.Single(_script.TakeRequests()), failure);
        _script.Pass(0.1);

        var again = Assert.Single(_script.TakeRequests());
        Assert.Equal(new SessionProtocol.Close(41), again.Command);
        _script.Answer(again, failure);
        _script.Lose();
        _script.Welcome();
        _script.Pass(0.1);
        Assert.Empty(_script.TakeRequests());
    }

    [Fact(DisplayName = "More unanswered calls than allowed end in TRY_AGAIN with the limit in the reason")]
    public void Bounded()
    {
        for (var i = 0; i < ConnectionScript.WaitingCallsMax; i++)
            _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name));

        var above = _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name));

        Assert.Equal(AisStatus.TryAgain, ConnectionScript.StatusOf(above));
        Assert.Contains($"{ConnectionScript.WaitingCallsMax}", ConnectionScript.ReasonOf(above), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A timed-out request still takes its place among those the host allows, until it is answered")]
    public void Timed_out_still_counts()
    {
        _script.Welcome(outstandingMax: 1);
        _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name), seconds: 0.1);
        var first = Assert.Single(_script.TakeRequests());
        _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name), seconds: 5);
        _script.Pass(0.2);
        Assert.Empty(_script.TakeRequests());

        _script.Answer(first, AisStatus.Ok);

        Assert.Single(_script.TakeRequests());
    }

    [Theory(DisplayName = "An iteration is never continued in another session")]
    [InlineData(true)]
    [InlineData(false)]
    public void Iteration_ends_with_its_session(bool isThere)
    {
        _script.Welcome();
        _script.Lose();
        if (isThere)
            _script.Welcome();

        var next = _script.Submit(new SessionProtocol.IterationNext(1, 10), generation: 1);
        if (!isThere)
            _script.Welcome();

        Assert.Equal(AisStatus.TryAgain, ConnectionScript.StatusOf(next));
        Assert.Empty(_script.TakeRequests());
    }

    [Fact(DisplayName = "A tracked handle is tracked again in the next session, and its reader is told of the gap only then")]
    public void Tracks_again()
    {
        _script.Welcome();
        var handle = _script.Open();
        _script.Submit(new SessionProtocol.Track(handle, true));
        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.Ok);
        _script.Lose();
        _script.Welcome();
        _script.AnswerOpened(Assert.Single(_script.TakeRequests()), remote: 12);
        var track = Assert.Single(_script.TakeRequests());
        Assert.Equal(new SessionProtocol.Track(12, true), track.Command);
        Assert.Empty(_script.Take<ConnectionEffect.Push>());

        _script.Answer(track, AisStatus.Ok);

        var push = Assert.Single(_script.Take<ConnectionEffect.Push>());
        Assert.Equal((handle, new SessionProtocol.Gap(handle, 0)), (push.Handle, push.Change));
    }

    [Theory(DisplayName = "In the next session a reader is told what he has missed, a gap where the host cannot tell, and nothing a second time")]
    [InlineData(true)]
    [InlineData(false)]
    public void Goes_on(bool isKnown)
    {
        MissedChange[] missed = [new(9, new(SectionChangeKind.Overwritten, "s", 0, 1))];
        _script.Welcome();
        var handle = _script.Open();
        _script.Submit(new SessionProtocol.TrackFrom(handle, null));
        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.Ok, new SessionProtocol.Tracked(5, []));
        _script.Hear(new SessionProtocol.Changed(300, 7, []));
        _script.Lose();
        _script.Welcome();
        _script.AnswerOpened(Assert.Single(_script.TakeRequests()), remote: 12);
        var track = Assert.Single(_script.TakeRequests());
        Assert.Equal(new SessionProtocol.TrackFrom(12, 7), track.Command);
        Assert.Equal(7, Assert.IsType<SessionProtocol.Changed>(Assert.Single(_script.Take<ConnectionEffect.Push>()).Change).Position);

        _script.Hear(new SessionProtocol.Changed(12, 8, [])); // To an earlier question of the same; the answer will have it.
        _script.Answer(track, AisStatus.Ok, new SessionProtocol.Tracked(9, isKnown ? missed : null));
        _script.Hear(new SessionProtocol.Changed(12, 9, []));
        _script.Hear(new SessionProtocol.Changed(12, 10, []));

        SessionProtocol.IMessage first = isKnown ? new CaughtUp(9, missed) : new SessionProtocol.Gap(handle, 9);
        Assert.Equal([first, new SessionProtocol.Changed(handle, 10, [])], _script.Take<ConnectionEffect.Push>().Select(push => push.Change));
    }

    [Fact(DisplayName = "When a tracked checkpoint is gone its reader is told so, not of a gap")]
    public void Tracked_is_gone()
    {
        _script.Welcome();
        var handle = OpenTracked();

        _script.Hear(new SessionProtocol.Gap(300, long.MaxValue));
        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.NotExist);

        Assert.Empty(_script.Take<ConnectionEffect.Push>());
        var end = Assert.Single(_script.Take<ConnectionEffect.EndOfChanges>());
        Assert.Equal((handle, AisStatus.BadHandle), (end.Handle, end.Status));
    }

    [Fact(DisplayName = "When its host copies a tracked checkpoint anew, the subscription goes on after a gap")]
    public void Tracked_is_copied_anew()
    {
        _script.Welcome();
        var handle = OpenTracked();

        _script.Hear(new SessionProtocol.Gap(300, long.MaxValue));
        var track = Assert.Single(_script.TakeRequests());
        _script.Answer(track, AisStatus.Ok, new SessionProtocol.Tracked(9, null));

        Assert.Equal(new SessionProtocol.TrackFrom(300, 5), track.Command);
        Assert.Equal(new SessionProtocol.Gap(handle, 9), Assert.Single(_script.Take<ConnectionEffect.Push>()).Change);
        Assert.Empty(_script.Take<ConnectionEffect.EndOfChanges>());
    }

    [Fact(DisplayName = "If the next host has quarantined a tracked checkpoint, the subscription ends with LIBRARY, and the handle stays")]
    public void Tracked_is_quarantined()
    {
        _script.Welcome();
        var handle = OpenTracked();
        _script.Lose();
        _script.Welcome();
        _script.AnswerOpened(Assert.Single(_script.TakeRequests()), remote: 12);

        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.Library);
        _script.Submit(_script.Write(handle, 0));

        Assert.Equal(AisStatus.Library, Assert.Single(_script.Take<ConnectionEffect.EndOfChanges>()).Status);
        Assert.IsType<SessionProtocol.Change>(Assert.Single(_script.TakeRequests()).Command);
    }

    [Fact(DisplayName = "A host that stays UNAVAILABLE is left")]
    public void Unavailable_host_is_left()
    {
        _script.Welcome();
        _script.Pass(0.9);
        _script.Hear(new SessionProtocol.Heartbeat(1, true));
        _script.Pass(0.2);
        var call = _script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name));

        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.Unavailable);

        Assert.Equal(AisStatus.Unavailable, ConnectionScript.StatusOf(call));
        Assert.Equal(ConnectionScript.Host, Assert.Single(_script.Take<ConnectionEffect.Join>()).Avoid);
    }

    [Fact(DisplayName = "A welcome to an attempt that is over is not used, and an attempt without one is followed by the next, each more patient")]
    public void Late_welcome()
    {
        _script.Pass(5.6);
        Assert.Equal([2, 3, 4, 5], _script.Take<ConnectionEffect.Join>().Select(join => join.Attempt)); // After 0.5, 1.5, 3.5 and 5.5 s.

        Assert.False(_script.Welcome(attempt: 4));
        Assert.True(_script.Welcome(attempt: 5));
    }

    [Fact(DisplayName = "An attempt that has found a host has the time to try a better way to it; then the next one begins, as impatient as ever")]
    public void Found()
    {
        _script.Found(attempt: 1);
        _script.Pass(3.9);
        Assert.Empty(_script.Take<ConnectionEffect.Join>());

        _script.Found(attempt: 7); // Which is not the present one.
        _script.Pass(1.2);
        Assert.Equal([2, 3], _script.Take<ConnectionEffect.Join>().Select(join => join.Attempt));
    }

    [Fact(DisplayName = "The lost host is avoided, but asked now and then: it may be the only one that is left")]
    public void Avoids_the_lost_host()
    {
        _script.Welcome();
        _script.Lose();

        _script.Pass(5.6);

        Assert.Equal(
            [ConnectionScript.Host, ConnectionScript.Host, null, ConnectionScript.Host, ConnectionScript.Host],
            _script.Take<ConnectionEffect.Join>().Select(join => join.Avoid));
    }

    [Fact(DisplayName = "Disposing answers every call: what may have been done with TIMEOUT, the others with BAD_HANDLE, and none with TRY_AGAIN")]
    public void Dispose_answers_all()
    {
        _script.Welcome(outstandingMax: 4);
        var handle = _script.Open();
        SessionProtocol.Command[] commands =
        [
            new SessionProtocol.ListCheckpoints(), new SessionProtocol.GetStatus(handle), _script.Write(handle, 0), new SessionProtocol.Unlink(ConnectionScript.Name),
            new SessionProtocol.Unlink(ConnectionScript.Name), new SessionProtocol.GetStatus(handle),
        ];
        var calls = commands.Select(command => _script.Submit(command)).ToList();
        calls.Add(_script.Submit(new SessionProtocol.IterationNext(1, 10), generation: 1));
        Assert.Equal(4, _script.TakeRequests().Count);

        _script.Close();

        var (unsent, unknown) = (AisStatus.BadHandle, AisStatus.Timeout);
        Assert.Equal([unsent, unsent, unknown, unknown, unsent, unsent, unsent], calls.Select(ConnectionScript.StatusOf));
        Assert.Single(_script.Take<ConnectionEffect.Leave>());
        Assert.Equal(AisStatus.BadHandle, ConnectionScript.StatusOf(_script.Submit(new SessionProtocol.Unlink(ConnectionScript.Name))));
    }

    private ulong OpenTracked()
    {
        var handle = _script.Open();
        _script.Submit(new SessionProtocol.TrackFrom(handle, null));
        _script.Answer(Assert.Single(_script.TakeRequests()), AisStatus.Ok, new SessionProtocol.Tracked(5, []));
        return handle;
    }
}

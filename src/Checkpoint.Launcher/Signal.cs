namespace Checkpoint.Launcher;

/// <summary>Signals by Linux's numbers, which <c>Process.Signal</c> takes too. <c>PosixSignal</c> names only a few.</summary>
public enum Signal
{
    Hup = 1,
    Int = 2,
    Quit = 3,
    Usr1 = 10,
    Usr2 = 12,
    Pipe = 13,
    Alrm = 14,
    Term = 15,
    StkFlt = 16,
    Chld = 17,
    Cont = 18,
    Stop = 19,
    Tstp = 20,
    Ttin = 21,
    Ttou = 22,
    Urg = 23,
    Xcpu = 24,
    Xfsz = 25,
    VtAlrm = 26,
    Prof = 27,
    Winch = 28,
    Io = 29,
    Pwr = 30,
    Kill = 9,

    /// <summary>The first real-time signal that a program may use; the runtime has the one before it.</summary>
    RealTime1 = 35,

    /// <summary>The last real-time signal.</summary>
    RealTimeMax = 64,
}

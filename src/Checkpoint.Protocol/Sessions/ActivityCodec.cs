using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The rows of <see cref="Activity"/>.</summary>
internal static class ActivityCodec
{
    private const int CallMinBytes = 10;
    private const int UpdateBytes = 24;

    public static void Write(WireWriter to, Activity activity)
    {
        WriteNumbers(to, activity.Bounds);
        to.U32((uint)activity.Calls.Count);
        foreach (var row in activity.Calls)
        {
            to.Text(row.Call);
            to.U16((ushort)row.Code);
            WriteNumbers(to, row.Counts);
        }

        to.U32((uint)activity.Updates.Count);
        foreach (var row in activity.Updates)
        {
            to.Incarnation(row.Incarnation);
            to.I64(row.Position);
        }
    }

    public static Activity Read(ref WireReader from)
    {
        var bounds = ReadNumbers(ref from);
        var calls = new CallRow[from.Count(CallMinBytes)];
        for (var i = 0; i < calls.Length; i++)
            calls[i] = new CallRow(from.Text(), (AisStatus)from.U16(), ReadNumbers(ref from));
        var updates = new UpdateRow[from.Count(UpdateBytes)];
        for (var i = 0; i < updates.Length; i++)
            updates[i] = new UpdateRow(from.Incarnation(), from.I64());
        return new Activity(bounds, calls, updates);
    }

    private static void WriteNumbers(WireWriter to, IReadOnlyList<long> numbers)
    {
        to.U32((uint)numbers.Count);
        foreach (var number in numbers)
            to.I64(number);
    }

    private static long[] ReadNumbers(ref WireReader from)
    {
        var numbers = new long[from.Count(sizeof(long))];
        for (var i = 0; i < numbers.Length; i++)
            numbers[i] = from.I64();
        return numbers;
    }
}

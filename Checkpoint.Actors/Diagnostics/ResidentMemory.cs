using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Actors.Diagnostics;

/// <summary>The memory of this process that the kernel cannot reclaim: resident pages that no file backs.</summary>
internal static class ResidentMemory
{
    /// <summary>Compacting more small objects would stop the process for too long.</summary>
    private const long CompactedBytesMax = 64L << 20;

    /// <summary>Stays open, so that it works without a free descriptor.</summary>
    private static readonly SafeFileHandle Statistics = File.OpenHandle("/proc/self/statm");

    /// <summary>The file begins with three counts of pages: mapped, resident, and resident of files.</summary>
    public static long Bytes()
    {
        Span<byte> text = stackalloc byte[128];
        RandomAccess.Read(Statistics, text, 0);
        Take(ref text);
        return (Take(ref text) - Take(ref text)) * Environment.SystemPageSize;
    }

    /// <summary>Only an aggressive collection returns the buffers of large calls at once.</summary>
    public static void Shrink()
    {
        var old = GC.GetGCMemoryInfo().GenerationInfo[GC.MaxGeneration];
        if (old.SizeAfterBytes - old.FragmentationAfterBytes <= CompactedBytesMax)
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        else
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        NativeHeap.GiveBack();
    }

    private static long Take(ref Span<byte> text)
    {
        var digits = text[..text.IndexOf((byte)' ')];
        text = text[(digits.Length + 1)..];
        return long.Parse(digits, CultureInfo.InvariantCulture);
    }
}

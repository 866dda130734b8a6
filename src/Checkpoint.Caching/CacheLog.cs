using Checkpoint.Client;
using Checkpoint.Protocol;
using Microsoft.Extensions.Logging;

namespace Checkpoint.Caching;

/// <summary>What an operator has to know of a cache that goes on.</summary>
internal sealed partial class CacheLog(ILogger logger)
{
    [LoggerMessage(1, LogLevel.Warning, "{Warning}")]
    public partial void NotAsConfigured(string warning);

    [LoggerMessage(
        2, LogLevel.Warning, "{Name} had {Entries} entries of {Bytes} bytes at {Limit}: the {Dropped} least recently used were evicted")]
    public partial void Dropped(CheckpointName name, int entries, long bytes, string limit, int dropped);

    [LoggerMessage(3, LogLevel.Warning, "an entry was read, and its sliding expiration could not be moved; the next read tries it again")]
    public partial void NotMoved(CheckpointException fault);

    [LoggerMessage(4, LogLevel.Debug, "the use of up to {Entries} entries was not recorded; they may be evicted earlier")]
    public partial void NotTouched(int entries, Exception fault);

    [LoggerMessage(5, LogLevel.Information, "{Element} was stored again: {Name} had been lost with the last host")]
    public partial void Restored(SectionId element, CheckpointName name);

    [LoggerMessage(6, LogLevel.Debug, "the data protection keys cannot be watched at present; trying again")]
    public partial void NotFollowed(CheckpointException fault);

    [LoggerMessage(7, LogLevel.Debug, "the size of the cache could not be read; reads are recorded as if it were full")]
    public partial void SizeUnknown(Exception fault);

    [LoggerMessage(8, LogLevel.Debug, "it is not known yet whether {Name} is a cache: {Reason}")]
    public partial void NotExamined(CheckpointName name, string? reason);
}

using Microsoft.Extensions.Options;

namespace Checkpoint.Caching;

/// <summary>Tells every fault of a cache's options at once.</summary>
internal sealed class CheckpointCacheValidation : IValidateOptions<CheckpointCacheOptions>
{
    public ValidateOptionsResult Validate(string? name, CheckpointCacheOptions options) =>
        options.Faults().Select(fault => $"checkpoint cache: {fault}").ToList() is { Count: > 0 } faults ? ValidateOptionsResult.Fail(faults) : ValidateOptionsResult.Success;
}

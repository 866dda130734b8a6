namespace Checkpoint.Trials.Peers;

/// <summary>Makes one measurement after the other.</summary>
public interface IPeerMeter
{
    /// <param name="name">Of the checkpoint, and how the keys begin; another one each time.</param>
    /// <exception cref="TrialException">A client failed, or did not read back what it had written.</exception>
    Task<PeerSample> MeasureAsync(PeerRow row, PeerService service, string name, CancellationToken cancel);
}

namespace Checkpoint.Trials.Upgrades;

/// <summary>The programs of an earlier release.</summary>
/// <param name="Name">As "0.5".</param>
/// <param name="Folder">Its build output.</param>
internal sealed record EarlierRelease(string Name, string Folder)
{
    /// <summary>Release 0.3 has no Redis keys, no relays and no <c>checkpoint upgrade</c>.</summary>
    public bool IsThird => Name == "0.3";

    /// <summary>The protocol to which its hosts raise a cluster.</summary>
    public int NewestProtocol => Name switch
    {
        "0.3" => 4,
        "0.4" => 5,
        "0.5" => 6,
        _ => throw new TrialException($"the trial does not know release {Name}"),
    };

    public string[] Host => [$"{Folder}/Checkpoint.Host/release/checkpointd"];

    public string Tool => $"{Folder}/Checkpoint.Cli/release/checkpoint";

    public string Hello => $"{Folder}/Hello/release/Hello";

    /// <summary>What its host logs when it finds a view of today's protocol in the journal.</summary>
    public string Refusal => IsThird ? $"view of version {HostProtocol.Version}" : $"the cluster uses host protocol {HostProtocol.Version}";

    public static EarlierRelease Of(TrialOptions options, string option) => new(options.Text(option), options.Text($"{option}-build"));
}

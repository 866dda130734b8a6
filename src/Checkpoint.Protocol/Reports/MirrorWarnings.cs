namespace Checkpoint.Protocol;

/// <summary>What needs an operator at a mirror, although its copy may be current.</summary>
[Flags]
internal enum MirrorWarnings
{
    None = 0,
    KeepsExports = 1,
    CertificateEnds = 2,

    /// <summary>The lag is above its limit. It is set only beside another warning, because the report then lacks that limit.</summary>
    Lags = 4,

    /// <summary>The kept exports have reached their bound, so the mirror makes no further one.</summary>
    ExportsAreFull = 8,
}

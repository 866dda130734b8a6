namespace Checkpoint.Protocol;

/// <summary>Is told what an <see cref="ExportWriter"/> has written.</summary>
internal interface IExportProgress
{
    void BeginCheckpoint();

    void AddSection(long bytes);

    void AddBytes(long bytes);
}

namespace Checkpoint.Transport.Tls;

/// <summary>
/// The credentials of new connections. Those that are open keep what they began with. The files are read for each handshake: that needs no thread, and
/// finds a renewal however it was made, also by a swapped link.
/// </summary>
internal sealed class TlsSource
{
    private readonly Lock _gate = new();
    private readonly Action<string> _warn;
    private TlsFiles? _files;
    private TlsCredentials _current;

    /// <param name="warn">Told when the files have changed and cannot be used, as in the middle of a renewal.</param>
    /// <exception cref="TlsException">The files cannot be used.</exception>
    public TlsSource(TlsOptions options, Action<string> warn)
    {
        (_warn, _files) = (warn, new TlsFiles(options));
        _current = new TlsCredentials(_files);
    }

    /// <summary>A source that keeps these credentials, whatever becomes of their files.</summary>
    internal TlsSource(TlsCredentials credentials)
    {
        _warn = _ => { };
        _current = credentials;
    }

    /// <summary>Those that the next handshake uses: of the files as they are, or else the last that could be used.</summary>
    public TlsCredentials Current
    {
        get
        {
            try
            {
                Reload();
            }
            catch (TlsException e)
            {
                _warn($"new connections still use the certificates from before: {e.Message}");
            }

            return Volatile.Read(ref _current);
        }
    }

    /// <summary>Reads the files again.</summary>
    /// <exception cref="TlsException">They are not used; the credentials before them stay.</exception>
    public void Reload()
    {
        lock (_gate)
        {
            if (_files is not null && new TlsFiles(_files.Options) is var files && !files.IsSameAs(_files))
                (_current, _files) = (new TlsCredentials(files), files);
        }
    }
}

using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Checkpoint.Client;

/// <summary>Makes a client's options. They cannot be changed once made, so the usual binder, which writes into an object that is there, is not for them.</summary>
internal sealed class CheckpointClientOptionsFactory(IServiceProvider services, IEnumerable<ClientRegistration> registrations)
    : IOptionsFactory<CheckpointClientOptions>
{
    /// <exception cref="OptionsValidationException">Every fault of the section and of the values.</exception>
    public CheckpointClientOptions Create(string name)
    {
        var registration = registrations.LastOrDefault(one => one.Name == name)
            ?? throw new InvalidOperationException($"no checkpoint client with the key '{name}' was added");
        List<string> faults = [];
        var defaults = new CheckpointClientOptions { Clock = services.GetService<TimeProvider>() ?? TimeProvider.System };
        var options = CheckpointClientSection.Read(registration.Section, defaults, faults);
        var (text, source) = (registration.ConnectionString.Value ?? "", registration.ConnectionString.Path);
        var isOurs = ConnectionString.IsOurs(text);
        options = registration.Configure(services, isOurs ? ConnectionString.Read(text, source, options, faults) : options);
        // An application that names its hosts elsewhere may have a database of that name.
        if (!isOurs && !string.IsNullOrWhiteSpace(text) && options is { Transport: ClientTransport.Auto, IsLocal: true })
            faults.Add($"{source}: it names no host. Write it as host:4711,other:4711;SecretFile=PATH");
        // What could not be read has kept its default, which may be none.
        var unread = faults.ToList();
        faults.AddRange(options.Faults()
            .Where(fault => !unread.Exists(one => one.StartsWith($"{registration.Section.Path}:{fault.Split(' ', ':')[0]}:", StringComparison.OrdinalIgnoreCase)))
            .Select(fault => $"{registration.Section.Path}: {fault}"));
        return faults.Count == 0 ? options : throw new OptionsValidationException(name, typeof(CheckpointClientOptions), faults);
    }
}

using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Checkpoint.Client;
using Checkpoint.Tests.Mirrors;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>samples/Accounts, as two real processes beside three real hosts.</summary>
[Trait("Category", "Release")]
public sealed class AccountsSpecs
{
    private const int Amount = 10;

    private static readonly TimeSpan Patience = HostUnderTest.Patience;
    private static readonly string[] Names = ["alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi"];

    [Fact(DisplayName = "Accounts keep every acknowledged deposit after kill -9 of the older process and of the primary host")]
    public async Task Accounts_continue_in_the_other_process()
    {
        await using var cluster = HostCluster.Of(3);
        var hosts = await cluster.StartAllAsync();
        await using var client = await CheckpointClient.ConnectAsync(ConnectionStringOf(hosts));
        var ports = HostCluster.FreePorts(2);

        // Only the first seed forms the cluster, so it is the older member and has Sharding's coordinator.
        using var older = new Bank(hosts, ports[0], ports);
        using var younger = new Bank(hosts, ports[1], ports);
        var customers = Names.Select(name => new Customer(name, younger)).ToList();
        await DepositUntilAsync(customers, () => new[] { older, younger }.All(bank => customers.Any(one => one.Process == bank.Id)));
        var details = await client.DescribeAsync("accounts");

        var deposits = Task.WhenAll(customers.Select(customer => customer.DepositAsync(count: 20)));
        older.Kill();
        hosts.Single(host => host.Name == details.Orderer).Kill();
        await deposits;
        await DepositUntilAsync(customers, () => customers.All(customer => customer.Process == younger.Id));

        await using var accounts = await client.OpenAsync("accounts");
        foreach (var customer in customers)
        {
            var saved = await accounts.ReadSectionAsync(new SectionId(customer.Name));
            Assert.Equal(customer.Acknowledged, JsonSerializer.Deserialize<Balance>(saved.Data.Span));
        }
    }

    [Fact(DisplayName = "Accounts continue at the second site after the loss of the first")]
    public async Task Accounts_continue_at_the_second_site()
    {
        await using var sites = new TwoSites();
        await sites.StartAsync();
        var ports = HostCluster.FreePorts(2);
        using var lost = new Bank([sites.FirstHost], ports[0], [ports[0]]);
        await Task.WhenAll(Names.Select(name => new Customer(name, lost).DepositAsync(count: 3)));

        lost.Kill();
        await sites.LoseFirstSiteAsync();
        using var successor = new Bank([sites.SecondHost], ports[1], [ports[1]]);

        foreach (var name in Names)
            Assert.Equal(new(4, 4 * Amount), (await successor.PutAsync($"/{name}/4?amount={Amount}")).Balance);
    }

    private static string ConnectionStringOf(IEnumerable<HostUnderTest> hosts) => string.Join(',', hosts.Select(host => host.Address));

    private static async Task DepositUntilAsync(List<Customer> customers, Func<bool> isDone)
    {
        var began = Stopwatch.GetTimestamp();
        do
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < Patience, $"the accounts are in {string.Join(", ", customers)}");
            await Task.WhenAll(customers.Select(customer => customer.DepositAsync(count: 1)));
        }
        while (!isDone());
    }

    private sealed record Balance(long Deposits, long Total);

    private sealed record Statement(Balance Balance, int Process);

    /// <summary>The sample refuses a deposit whose predecessor is missing, so a lost update fails the next one.</summary>
    private sealed class Customer(string name, Bank bank)
    {
        public string Name => name;

        public Balance Acknowledged { get; private set; } = new(0, 0);

        /// <summary>The process whose actor has acknowledged the last deposit.</summary>
        public int Process { get; private set; }

        public async Task DepositAsync(int count)
        {
            for (var done = 0; done < count; done++)
            {
                var next = new Balance(Acknowledged.Deposits + 1, Acknowledged.Total + Amount);
                var statement = await bank.PutAsync($"/{name}/{next.Deposits}?amount={Amount}");
                Assert.Equal(next, statement.Balance);
                (Acknowledged, Process) = statement;
            }
        }

        public override string ToString() => $"{Process} ({name})";
    }

    private sealed class Bank : IDisposable
    {
        private const string Listening = "Now listening on: ";

        /// <summary>A busy machine can stall a healthy process for seconds, and Akka must not down it for that.</summary>
        private const string LongTimes = "akka.cluster.split-brain-resolver.stable-after = 15s\nakka.cluster.down-removal-margin = 1s";

        private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
        private readonly Process _process;
        private readonly ProcessLines _lines;

        public Bank(IEnumerable<HostUnderTest> hosts, int port, int[] seeds)
        {
            var output = new DirectoryInfo(AppContext.BaseDirectory);
            var program = Repository.PathOf($"samples/Accounts/bin/{output.Parent!.Name}/{output.Name}/Accounts.dll");
            string[] arguments =
            [
                "exec", program, "--urls", "http://127.0.0.1:0", "--port", $"{port}", "--seeds", string.Join(',', seeds),
                "--ConnectionStrings:checkpoint", ConnectionStringOf(hosts), "--hocon", LongTimes,
            ];
            _process = Process.Start(new ProcessStartInfo("dotnet", arguments)
            {
                WorkingDirectory = Path.GetDirectoryName(program),
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                KillOnParentExit = true,
            })!;
            _lines = new ProcessLines(_process);
            _process.BeginOutputReadLine();
            _process.BeginErrorReadLine();
        }

        public int Id => _process.Id;

        /// <summary>Retries while the answer is 503. The sample has waited before it gives that answer, so this needs no pause.</summary>
        public async Task<Statement> PutAsync(string path)
        {
            var line = await _lines.FirstAsync(line => line.Contains(Listening, StringComparison.Ordinal)).WaitAsync(Patience);
            var address = new Uri(line.Split(Listening)[1] + path);
            var began = Stopwatch.GetTimestamp();
            while (true)
            {
                using var response = await _http.PutAsync(address, content: null);
                if (response.IsSuccessStatusCode)
                    return (await response.Content.ReadFromJsonAsync<Statement>())!;
                if (response.StatusCode != HttpStatusCode.ServiceUnavailable || Stopwatch.GetElapsedTime(began) > Patience)
                    Assert.Fail($"PUT {path}: {await response.Content.ReadAsStringAsync()}\n{string.Join('\n', _lines.Lines)}");
            }
        }

        public void Kill() => Signals.Send(Id, Signal.Kill);

        public void Dispose()
        {
            _process.Kill();
            _process.Dispose();
            _http.Dispose();
        }
    }
}

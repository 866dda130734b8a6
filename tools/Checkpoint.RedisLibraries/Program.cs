// The .NET libraries of RedisLibrarySpecs, in two applications that use different hosts. It is a program of its own, because
// OutputCache would make the tests an ASP.NET Core application.
using System.Text;
using Checkpoint.RedisLibraries;
using Medallion.Threading.Redis;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using StackExchange.Redis;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane.StackExchangeRedis;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;

if (args is ["hangfire", var role])
{
    await HangfireJobs.RunAsync(isWorker: role == "work");
    return;
}

var life = TimeSpan.FromMinutes(15);
await using var first = Application(args[2]);
await using var second = Application(args[3]);

var secret = Protector(first).Protect("cookie");
await Pages(first).SetAsync("/pears", Encoding.UTF8.GetBytes("pears"), ["fruit"], life, default);
await Pages(first).SetAsync("/leeks", Encoding.UTF8.GetBytes("leeks"), ["vegetables"], life, default);
var ticket = await Semaphore(first).AcquireAsync();
await ChangePriceAsync(1, 2);
Console.WriteLine("ready");
Console.ReadLine();

Check(Protector(second).Unprotect(secret) == "cookie", "DataProtection has another key");
await Pages(second).EvictByTagAsync("fruit", default);
Check(await Pages(second).GetAsync("/pears", default) is null, "OutputCache has kept an evicted page");
Check(await Pages(second).GetAsync("/leeks", default) is not null, "OutputCache has lost a page");
await using var secondTicket = await Semaphore(second).AcquireAsync();
Check(await Semaphore(second).TryAcquireAsync() is null, "the semaphore has a third holder");
await ticket.DisposeAsync();
await using var thirdTicket = await Semaphore(second).TryAcquireAsync();
Check(thirdTicket is not null, "the semaphore was not released");
await ChangePriceAsync(2, 3);
Console.WriteLine("done");

ServiceProvider Application(string port)
{
    var configuration = $"127.0.0.1:{port},password={args[0]},connectTimeout=60000,syncTimeout=60000";
    var redis = ConnectionMultiplexer.Connect(configuration);
    var services = new ServiceCollection().AddLogging().AddSingleton(redis);
    services.AddDataProtection().SetApplicationName("shop").PersistKeysToStackExchangeRedis(redis, "DataProtection-Keys");
    services.AddStackExchangeRedisOutputCache(options => options.Configuration = configuration);
    services.AddStackExchangeRedisCache(options => options.Configuration = configuration);
    services.AddFusionCache()
        .WithOptions(options => options.WaitForInitialBackplaneSubscribe = true)
        .WithDefaultEntryOptions(new FusionCacheEntryOptions(life) { ReThrowDistributedCacheExceptions = true, ReThrowBackplaneExceptions = true })
        .WithSerializer(new FusionCacheSystemTextJsonSerializer())
        .WithDistributedCache(provider => provider.GetRequiredService<IDistributedCache>())
        .WithBackplane(new RedisBackplane(new RedisBackplaneOptions { Configuration = configuration }));
    return services.BuildServiceProvider();
}

// The second application has the old price in its memory, so only the backplane can tell it of the new one.
async Task ChangePriceAsync(int old, int price)
{
    var writer = first.GetRequiredService<IFusionCache>();
    var reader = second.GetRequiredService<IFusionCache>();
    Check(await reader.GetOrSetAsync("price", old) == old, "FusionCache has lost a value");
    await writer.SetAsync("price", price);
    while (await reader.GetOrDefaultAsync<int>("price") != price)
        await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System);
}

RedisDistributedSemaphore Semaphore(ServiceProvider application) =>
    new("printers", maxCount: 2, application.GetRequiredService<ConnectionMultiplexer>().GetDatabase(), options => options.Expiry(life));

static IDataProtector Protector(ServiceProvider application) => application.GetDataProtector("cookies");

static IOutputCacheStore Pages(ServiceProvider application) => application.GetRequiredService<IOutputCacheStore>();

static void Check(bool holds, string otherwise)
{
    if (!holds)
        throw new InvalidOperationException(otherwise);
}

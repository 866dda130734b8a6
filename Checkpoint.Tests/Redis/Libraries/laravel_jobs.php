<?php
// Laravel's queue with block_for, and the worker that "artisan queue:work" runs.
use Illuminate\Container\Container;
use Illuminate\Contracts\Debug\ExceptionHandler;
use Illuminate\Events\Dispatcher;
use Illuminate\Queue\Capsule\Manager;
use Illuminate\Queue\Worker;
use Illuminate\Queue\WorkerOptions;
use Illuminate\Redis\RedisManager;

require 'Illuminate/Events/autoload.php';
require 'Illuminate/Queue/autoload.php';
require 'Illuminate/Redis/autoload.php';

class ReportJob
{
    public function fire($job, $number)
    {
        echo "done $number\n";
        $job->delete();
    }
}

class PrintingHandler implements ExceptionHandler
{
    public function report(Throwable $e)
    {
        fwrite(STDERR, "$e\n");
    }

    public function shouldReport(Throwable $e)
    {
        return true;
    }

    public function render($request, Throwable $e) {}

    public function renderForConsole($output, Throwable $e) {}
}

$url = parse_url(getenv('REDIS_URL'));
$settings = ['default' => ['host' => $url['host'], 'port' => $url['port'], 'password' => $url['pass']]];
$app = new Container();
$app->instance('redis', new RedisManager($app, 'phpredis', $settings));
$queues = new Manager($app);
$queues->addConnection(['driver' => 'redis', 'connection' => 'default', 'queue' => 'reports', 'block_for' => 5, 'retry_after' => 90]);

if ($argv[1] === 'work') {
    $worker = new Worker($queues->getQueueManager(), new Dispatcher($app), new PrintingHandler(), isDownForMaintenance: fn () => false);
    exit($worker->daemon('default', 'reports', new WorkerOptions(sleep: 0, maxTries: 3)));
}

while ($number = (int) fgets(STDIN)) {
    $queues->getConnection()->push(ReportJob::class, $number);
    echo "enqueued $number\n";
}

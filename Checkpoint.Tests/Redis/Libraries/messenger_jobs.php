<?php
// Symfony Messenger with its Redis transport. It prints "VERB JOB TIME" for each step, and reconnects after an error.
use Symfony\Component\Messenger\Bridge\Redis\Transport\Connection;
use Symfony\Component\Messenger\Bridge\Redis\Transport\RedisTransport;
use Symfony\Component\Messenger\Envelope;
use Symfony\Component\Messenger\Exception\ExceptionInterface;
use Symfony\Component\Messenger\Handler\HandlersLocator;
use Symfony\Component\Messenger\MessageBus;
use Symfony\Component\Messenger\Middleware\HandleMessageMiddleware;
use Symfony\Component\Messenger\Worker;

require 'Symfony/Component/Messenger/autoload.php';
require_once 'Symfony/Component/Messenger/Bridge/Redis/autoload.php';

class Report
{
    public function __construct(public string $name) {}
}

function record(string $verb, Report $job, int $time): void
{
    echo "$verb $job->name $time\n";
}

// A delivery has the time before its request, and an acknowledgement that after its reply.
class RecordingTransport extends RedisTransport
{
    public function get(): iterable
    {
        $began = hrtime(true);
        foreach (parent::get() as $envelope) {
            record('delivered', $envelope->getMessage(), $began);
            yield $envelope;
        }
    }

    public function ack(Envelope $envelope): void
    {
        parent::ack($envelope);
        record('acknowledged', $envelope->getMessage(), hrtime(true));
    }
}

function produce(RedisTransport $transport): void
{
    while (true) {
        $job = new Report(bin2hex(random_bytes(8)));
        $transport->send(new Envelope($job));
        record('accepted', $job, hrtime(true));
        usleep(20000);
    }
}

function work(RedisTransport $transport): void
{
    $handler = function (Report $job) {
        usleep(20000);
        record('done', $job, hrtime(true));
    };
    $bus = new MessageBus([new HandleMessageMiddleware(new HandlersLocator([Report::class => [$handler]]))]);
    (new Worker(['reports' => $transport], $bus))->run(['sleep' => 10000]);
}

// Acknowledged entries stay in the stream, so only the group keeps them from being delivered again.
$options = ['consumer' => 'worker' . getmypid(), 'delete_after_ack' => false, 'redeliver_timeout' => 2, 'claim_interval' => 500];
while (true) {
    try {
        $transport = new RecordingTransport(Connection::fromDsn(getenv('REDIS_URL') . '/reports', $options));
        $argv[1] === 'work' ? work($transport) : produce($transport);
    } catch (ExceptionInterface | RedisException $error) {
        echo 'error: ', $error->getMessage(), "\n";
        usleep(200000);
    }
}

# For "sidekiq --require". It reads a number, pushes so many jobs, and prints "done" when the workers have run them.
require 'sidekiq'

$stdout.sync = true
Sidekiq.logger = Sidekiq::Logger.new($stderr, level: :warn)
Redis.silence_deprecations = true
Sidekiq.configure_server { |config| config.redis = { size: 50, network_timeout: 30 } }
FINISHED = Thread::Queue.new

class BenchJob
  include Sidekiq::Job

  def perform(number)
    FINISHED << number
  end
end

Thread.new do
  $stdin.each_line do |line|
    producers = Array.new(20) { Thread.new { (line.to_i / 20).times { |number| BenchJob.perform_async(number) } } }
    producers.each(&:join)
    line.to_i.times { FINISHED.pop }
    puts 'done'
  end
end

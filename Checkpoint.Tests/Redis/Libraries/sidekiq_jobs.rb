# Sidekiq. This program is the producer, and "sidekiq --require" makes it the worker.
require 'sidekiq'

$stdout.sync = true
settings = { url: ENV.fetch('REDIS_URL'), network_timeout: 120 }
Sidekiq.configure_client { |config| config.redis = settings }
Sidekiq.configure_server { |config| config.redis = settings }

class ReportJob
  include Sidekiq::Job

  def perform(number)
    $stdout.write("done #{number}\n")
  end
end

unless Sidekiq.server?
  $stdin.each_line do |line|
    ReportJob.perform_async(line.to_i)
    puts "enqueued #{line.to_i}"
  end
end

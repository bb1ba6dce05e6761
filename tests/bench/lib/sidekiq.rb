# The job that sidekiq.py measures. Sidekiq's worker loads this file; run with a count and queues, it enqueues so many jobs.
require "sidekiq"
Redis.silence_deprecations = true
Sidekiq.logger.level = Logger::WARN

class Count
  include Sidekiq::Worker

  def perform
    Sidekiq.redis { |redis| redis.incr("done") }
  end
end

if $PROGRAM_NAME == __FILE__
  count, *queues = ARGV
  queues.each { |queue| Sidekiq::Client.push_bulk("class" => Count, "queue" => queue, "args" => [[]] * Integer(count)) }
end

# Ruby's frameworks, each used as its manual shows. ../../suites/frameworks.py says how this program is run.
# A method sets its framework up and returns one round of its work. Sidekiq's worker loads this file too.
require "timeout"

ENV["REDIS_URL"] = "redis://127.0.0.1:#{ENV.fetch('REDIS_PORT')}/#{ENV.fetch('REDIS_DB')}"
require "sidekiq"
require "sidekiq/api"
Redis.silence_deprecations = true
Sidekiq.options[:poll_interval_average] = 0.2

class Note
  include Sidekiq::Worker

  def perform(list, number)
    Sidekiq.redis { |redis| redis.rpush(list, number) }
  end
end

def same(got, wanted)
  raise "#{got.inspect} instead of #{wanted.inspect}" unless got == wanted
end

def sidekiq
  spawn("sidekiq", "-r", File.expand_path(__FILE__), "-q", "critical", "-q", "default", "-c", "3", out: :err)
  lambda do |round|
    list = "done#{round}"
    Note.perform_async(list, 1)
    Note.set(queue: "critical").perform_async(list, 2)
    Sidekiq::Client.push_bulk("class" => Note, "args" => [[list, 3], [list, 4]])
    Note.perform_in(0.1, list, 5)
    sleep 0.02 until Sidekiq.redis { |redis| redis.llen(list) } >= 5
    same(Sidekiq.redis { |redis| redis.lrange(list, 0, -1) }.sort, %w[1 2 3 4 5])
    Note.set(queue: "unread").perform_async(list, 6)
    Sidekiq::Queue.new("unread").clear
    same([Sidekiq::Stats.new.enqueued, Sidekiq::ProcessSet.new.size], [0, 1])
  end
end

def rails
  require "active_support"
  require "active_support/cache"
  loud = ->(method:, returning:, exception:) { raise exception }
  cache = ActiveSupport::Cache.lookup_store(:redis_cache_store, url: ENV["REDIS_URL"], error_handler: loud)
  values = (0...20).to_h { |n| ["item#{n}", n] }
  lambda do |_|
    cache.write_multi(values)
    same(cache.read_multi(*values.keys), values)
    same(cache.delete_multi(%w[item2 item3]), 2)
    cache.delete_matched("item1*")
    same(cache.read_multi(*values.keys).size, 7)
    cache.clear
    same(cache.read_multi(*values.keys), {})
  end
end

if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  work = send(ARGV.fetch(0))
  0.step do |round|
    Timeout.timeout(20) { work.call(round) }
    puts "round ok"
  rescue StandardError => e
    puts "round failed: #{e.inspect}"
  ensure
    sleep 0.05
  end
end

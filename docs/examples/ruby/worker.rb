# A watch, a lock and a queue worker, as docs/guides/grpc.md describes. Usage: ruby -I STUBS worker.rb PROTO PATH
require 'resolv'
require 'securerandom'
require 'grove/v1/coordination_services_pb'
require 'grove/v1/recipe_services_pb'

V1 = Grove::V1
PROTO, PATH = ARGV
DEADLINE = 1.5 # in seconds, for each attempt of a call and for the silence of a stream
SETTINGS = { 'grpc.default_authority' => 'grove.internal', # a name in every replica's certificate
             'grpc.use_local_subchannel_pool' => 1, 'grpc.max_receive_message_length' => 128 << 20,
             'grpc.keepalive_permit_without_calls' => 1, 'grpc.http2.max_pings_without_data' => 0,
             'grpc.keepalive_time_ms' => 10_000, 'grpc.keepalive_timeout_ms' => 5000, 'grpc.http2.ping_timeout_ms' => 5000 }.freeze

# A channel that is replaced after a failure. Each thread needs its own.
class Connection
  def stub(method)
    service = [V1::CoordinationService::Stub, V1::RecipeService::Stub].find { _1.method_defined?(method) }
    service.new('', nil, channel_override: @channel ||= open_channel)
  end

  # Repeats a request until it has a definite result. The cluster may forget a request ID after 30 s.
  def call(method, request, give_up_at: now + 30)
    @sent_at = now
    stub(method).public_send(method, request, deadline: Time.now + DEADLINE)
  rescue GRPC::BadStatus => e
    recover(e.metadata) && now < give_up_at ? retry : raise
  end

  # Yields each response of a watch, and resumes the stream if it ends or falls silent.
  def watch(request)
    stream = stub(:watch).watch(request, return_op: true)
    watchdog = cancel_after_deadline(stream)
    stream.execute.each do |response|
      watchdog.kill
      yield response
      request.start_cursor = response.cursor
      watchdog = cancel_after_deadline(stream)
    end
    raise GRPC::Unavailable, 'the stream has ended'
  rescue GRPC::BadStatus, GRPC::Core::CallError # the latter if the stream is cancelled before its headers arrive
    recover(stream.trailing_metadata || {}) ? retry : raise
  end

  # Waits for a lock or an item, and renews it while the block runs in another thread. The block must check `held?`.
  def hold(method, request)
    grant = renew(method, request) while grant.nil? || grant.state == :HOLD_STATE_QUEUED
    work = Thread.new { yield grant if held? }
    puts "renewal #{renew(method, request).zxid} #{request.path}" until work.join(grant.next_call_ms / 1000.0)
  end

  def held? = now < @valid_until
  def now = Process.clock_gettime(Process::CLOCK_MONOTONIC)
  def cancel_after_deadline(stream) = Thread.new { sleep(DEADLINE).then { stream.cancel } }
  def tls = GRPC::Core::ChannelCredentials.new(*%w[CA KEY CERT].map { File.read(ENV.fetch("GROVE_TLS_#{_1}")) })

  def open_channel
    endpoints = ENV.fetch('GROVE_ENDPOINTS').split(',').map { _1.split(':') }
    addresses = endpoints.flat_map { |host, port| Resolv.getaddresses(host).grep_v(/:/).map { "#{_1}:#{port}" } }
    config = File.read("#{PROTO}/grove/v1/service_config#{'_one_address' if addresses.one?}.json")
    credentials = ENV.key?('GROVE_TLS_CA') ? tls : :this_channel_is_insecure
    GRPC::Core::Channel.new("ipv4:#{addresses.join(',')}", { **SETTINGS, 'grpc.service_config' => config }, credentials)
  end

  # Prepares the next attempt, or returns false if the error must not be retried.
  def recover(trailers)
    return false if trailers.key?('grove-error') && !trailers.key?('grove-retry-after-ms')

    @channel.close
    sleep trailers.fetch('grove-retry-after-ms', 100).to_f / 1000
    @channel = open_channel
  end

  def renew(method, request)
    response = call(method, request)
    request.token = response.token unless response.state == :HOLD_STATE_LOST
    @valid_until = @sent_at + (response.valid_ms / 1000.0)
    response
  end
end

# Writes for as long as it holds the lock. Each write takes effect once, and never under the next holder.
def lead(holder, grove)
  lock = { path: "#{PATH}-leader", id: SecureRandom.uuid }
  holder.hold(:hold, V1::HoldRequest.new(lock)) do |grant|
    while holder.held?
      call = { request_id: SecureRandom.bytes(16), lock_session_id: grant.session_id }
      puts "write #{grove.call(:set_data, V1::SetDataRequest.new(path: PATH, call:)).zxid}"
      sleep 0.1
    end
  rescue GRPC::BadStatus => e
    raise unless e.metadata['grove-error'] == 'LOCKEXPIRED'
  end
  puts "lapse #{holder.call(:hold, V1::HoldRequest.new(**lock, release: true)).zxid}"
end

# Takes a number from the queue, and stores its square exactly once. An item that fails three times is a dead letter.
def work(holder, grove)
  take = { path: "#{PATH}-jobs", id: SecureRandom.uuid }
  holder.hold(:take_item, V1::TakeItemRequest.new(**take, max_attempts: 3)) do |job|
    create = { path: "#{PATH}-results/", data: (Integer(job.data)**2).to_s, sequential: true, parents: true }
    grove.call(:complete_item, V1::CompleteItemRequest.new(**take, token: job.token, item: job.item, parts: [{ create: }]))
  rescue StandardError => e
    grove.call(:release_item, V1::ReleaseItemRequest.new(**take, token: job.token, error: e.message))
  end
end

def repeat = Thread.new(Connection.new, Connection.new) { |holder, grove| loop { yield holder, grove } }
$stdout.sync = Thread.abort_on_exception = true
repeat { |holder, grove| work(holder, grove) }
repeat do |_, grove| # An occasional read can rely on the service config and the channel settings alone.
  puts "read #{grove.stub(:exists).exists(V1::ExistsRequest.new(path: PATH)).zxid}"
  sleep 0.1
end
Thread.new do # The main thread must rescue nothing, because it receives the other threads' errors.
  Connection.new.watch(V1::WatchRequest.new(path: PATH, bookmark_interval_ms: 500)) do |response|
    response.events.each { puts "event #{_1.zxid}" }
    @leader ||= repeat { |holder, grove| lead(holder, grove) } # starts after the watch, which thus sees every write
  end
end.join

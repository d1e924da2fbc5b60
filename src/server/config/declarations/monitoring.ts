// The flags of metrics, the log and tracing.
import { field, part } from "./declare.ts";

export const monitoringFlags = {
  /** Serves CPU and heap profiles below `/debug/pprof/`, for `go tool pprof`. */
  enablePprof: field("enable-pprof", "bool", "false", "Serve /debug/pprof/."),
  /**
   * `extensive` adds a histogram of durations for each gRPC method to the `basic`
   * [metrics](metrics.md).
   */
  metrics: field(
    "metrics",
    "string",
    "basic",
    "basic or extensive.",
    (level): "basic" | "extensive" => (level === "extensive" ? level : "basic"),
  ),
  /**
   * Further addresses that serve only metrics and probes, so that monitoring needs no access to the
   * client port.
   */
  listenMetricsUrls: part(
    "listen-metrics-urls",
    "urls",
    "",
    "Separate URLs for /metrics and /health.",
  ),
};

export const loggingFlags = {
  /** The logging library of etcd. Only `zap` exists, and Quorate writes lines in its format. */
  logger: part("logger", "string", "zap", "zap: the shape of the lines."),
  /**
   * Where the log goes: `stderr`, `stdout`, `systemd/journal` or files. `default` means standard
   * error.
   */
  logOutputs: part("log-outputs", "strings", "default", "stderr, stdout or file paths."),
  /**
   * The least severe lines that are logged: `debug`, `info`, `warn`, `error`, `panic` or `fatal`.
   */
  logLevel: part("log-level", "string", "info", "debug, info, warn, error, panic or fatal."),
  /** `json` writes one object a line. `console` is easier for people to read. */
  logFormat: part("log-format", "string", "json", "json or console."),
  /** Rotates the log. `--log-outputs` must name exactly one file. */
  enableLogRotation: part("enable-log-rotation", "bool", "false", "Rotate a single log file."),
  /**
   * How the log is rotated: `maxsize` in megabytes, `maxage` in days, and `maxbackups` files. 0
   * means no limit.
   */
  logRotationConfigJson: part(
    "log-rotation-config-json",
    "string",
    '{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}',
    "Settings of log rotation, as JSON.",
  ),
  /** A call that takes longer is logged as a warning. */
  warningUnaryRequestMs: field(
    "warning-unary-request-duration",
    "duration",
    "300ms",
    "Slower requests are logged.",
    (ms) => ms || 300,
  ),
};

export const tracingFlags = {
  /** Sends OpenTelemetry spans of requests to `--distributed-tracing-address`. */
  enableDistributedTracing: part(
    "enable-distributed-tracing",
    "bool",
    "false",
    "Send OpenTelemetry traces.",
  ),
  /** The host and port of the collector that takes spans by OTLP over gRPC. */
  distributedTracingAddress: part(
    "distributed-tracing-address",
    "string",
    "localhost:4317",
    "OTLP collector.",
  ),
  /** The service name in the spans. Use the same on all members. */
  distributedTracingServiceName: part(
    "distributed-tracing-service-name",
    "string",
    "etcd",
    "Service name.",
  ),
  /** The instance id in the spans. Give each member its own. */
  distributedTracingInstanceId: part(
    "distributed-tracing-instance-id",
    "string",
    "",
    "Instance id.",
  ),
  /** How many of a million requests are traced. With 0, only those whose caller asks for it are. */
  distributedTracingSamplingRate: part(
    "distributed-tracing-sampling-rate",
    "int",
    "0",
    "Samples per million spans.",
  ),
};

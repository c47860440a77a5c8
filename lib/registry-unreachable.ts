/** Parts of the error messages of Go's network library when a host does not answer. Engines pass them on unchanged. */
const NETWORK_ERROR_PATTERN =
  /dial tcp|no such host|server misbehaving|i\/o timeout|connection refused|Client\.Timeout|TLS handshake timeout|network is unreachable|\bEOF\b/;
/** End of an engine's error if a proxy answers in place of a registry that is down, such as ": 502 Bad Gateway". */
const GATEWAY_ERROR_PATTERN = /: 50[234] [A-Z][\w -]*$/;
/** The registry's own error, as an engine with the containerd image store phrases it. */
const UNAVAILABLE_PATTERN = /error from registry: .*unavailable/i;

/** Whether an engine's error says that a registry did not answer, and not that it refused. */
export const isRegistryUnresponsive = (error: string): boolean =>
  [NETWORK_ERROR_PATTERN, GATEWAY_ERROR_PATTERN, UNAVAILABLE_PATTERN].some((pattern) => pattern.test(error));

/** The names of Linux capabilities. Engines reject unknown names too, but only when they create a task's container. */
import { suggestWord } from '../../lib/suggestion.js';

// capabilities(7). Engines have the same fixed list (moby, daemon/pkg/oci/caps).
const KNOWN_CAPABILITIES = new Set(
  (
    'AUDIT_CONTROL AUDIT_READ AUDIT_WRITE BLOCK_SUSPEND BPF CHECKPOINT_RESTORE CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID ' +
    'IPC_LOCK IPC_OWNER KILL LEASE LINUX_IMMUTABLE MAC_ADMIN MAC_OVERRIDE MKNOD NET_ADMIN NET_BIND_SERVICE NET_BROADCAST NET_RAW ' +
    'PERFMON SETFCAP SETGID SETPCAP SETUID SYSLOG SYS_ADMIN SYS_BOOT SYS_CHROOT SYS_MODULE SYS_NICE SYS_PACCT SYS_PTRACE SYS_RAWIO ' +
    'SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG WAKE_ALARM'
  ).split(' '),
);
const PREFIX = 'CAP_';
/**
 * Values that the docker CLI accepts in place of a name. ALL means every capability, and RESET drops the earlier list.
 */
const SPECIAL_VALUES: readonly string[] = ['ALL', 'RESET'];

/** Returns the full name: CAP_NET_ADMIN for "net_admin". */
export function normalizeCapability(text: string): string {
  const name = text.trim().toUpperCase();
  return SPECIAL_VALUES.includes(name) || name.startsWith(PREFIX) ? name : PREFIX + name;
}

/** What every container has, unless it drops them. */
export const DEFAULT_CAPABILITIES = (
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE NET_RAW SETFCAP SETGID SETPCAP SETUID ' +
  'SYS_CHROOT'
)
  .split(' ')
  .map(normalizeCapability);

/** The default capabilities, and those that act only on the container's own processes and namespaces. */
export const CONTAINED_CAPABILITIES = [
  ...DEFAULT_CAPABILITIES,
  ...'IPC_LOCK IPC_OWNER LEASE NET_ADMIN NET_BROADCAST SYS_NICE SYS_PTRACE SYS_RESOURCE'
    .split(' ')
    .map(normalizeCapability),
];

export function isCapability(text: string): boolean {
  const name = normalizeCapability(text);
  return SPECIAL_VALUES.includes(name) || KNOWN_CAPABILITIES.has(name.slice(PREFIX.length));
}

/** Returns text such as `: did you mean "NET_ADMIN"?`, with the prefix only if the user has written it. */
export function suggestCapability(text: string): string {
  const hasPrefix = text.trim().toUpperCase().startsWith(PREFIX);
  return suggestWord(
    text.trim(),
    hasPrefix ? [...KNOWN_CAPABILITIES].map((name) => PREFIX + name) : KNOWN_CAPABILITIES,
  );
}

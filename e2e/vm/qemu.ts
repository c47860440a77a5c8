import { closeSync, openSync, readFileSync } from 'node:fs';
import { trySystemCall } from '../../lib/system-errors.js';
import type { DebianDisk } from './debian-disk.js';

export const TAP_DEVICE = 'tap0';

/** Some virtual machines have /dev/kvm although their processor lacks the extensions that a stock kernel needs. */
export function canUseKvm(): boolean {
  if (!/^flags\s*:.*\b(vmx|svm)\b/m.test(readFileSync('/proc/cpuinfo', 'utf8'))) return false;
  const open = (): boolean => (closeSync(openSync('/dev/kvm', 'r+')), true);
  return trySystemCall(open, () => false);
}

/**
 * Westmere has AES and all that Node.js needs. Later models add vector instructions, which are slow to emulate. With a
 * thread for each core, QEMU 7.2 may run a stale translation of code that the kernel is patching, and the kernel panics.
 */
const EMULATION = ['-accel', 'tcg,thread=single,tb-size=1024', '-cpu', 'Westmere'];
const KVM = ['-accel', 'kvm', '-cpu', 'host'];
/**
 * The mitigations flush the TLB at each system call, which is very slow under emulation. The kernel's allocator must not
 * use CMPXCHG16B, after which QEMU 7.2 may leave wrong flags. The processor keeps that instruction, which HAProxy needs.
 */
const KERNEL_ARGUMENTS = 'root=/dev/vda ro console=ttyS0 quiet systemd.show_status=yes mitigations=off clearcpuid=cx16';

/** Returns the command of a machine with two cores and 2 GiB, whose console is the standard output. */
export function formatQemuCommand({ image, kernel, initrd }: DebianDisk, address: string): string[] {
  const hardwareAddress = ['52', '54', ...address.split('.').map((byte) => Number(byte).toString(16).padStart(2, '0'))];
  return [
    ...['qemu-system-x86_64', '-nodefaults', '-display', 'none', '-serial', 'file:/dev/stdout'],
    ...(canUseKvm() ? KVM : EMULATION),
    // The least memory that the manual asks of a host. An OOM kill is a warning in the journal, and fails the scenario.
    ...['-machine', 'q35', '-smp', '2', '-m', '1G'],
    ...['-kernel', kernel, '-initrd', initrd, '-append', KERNEL_ARGUMENTS],
    // This machine's page cache survives the guest's power cut, so the disk need not pass its flushes on.
    ...['-drive', `file=${image},format=raw,if=virtio,cache=unsafe`],
    ...['-netdev', `tap,id=uplink,ifname=${TAP_DEVICE},script=no,downscript=no`],
    ...['-device', `virtio-net-pci,netdev=uplink,mac=${hardwareAddress.join(':')},romfile=`],
    ...['-device', 'virtio-rng-pci'],
  ];
}

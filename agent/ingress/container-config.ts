/** Builds the engine's request to create a container of the proxy. The image only needs `haproxy` in its PATH. Pure. */
import type { ContainerConfig } from '../engine/engine.js';
import {
  formatProxyContainerName,
  IMAGE_LABEL,
  OWNER_LABEL,
  PIN_LABEL,
  type ProxyContainer,
  type ProxyHost,
} from './host.js';
import {
  BACKENDS_FILE,
  toContainerPath,
  formatMasterSocketFile,
  MOUNTED_AT,
  SETTINGS_FILE,
  getSharedFolder,
  WORKER_SOCKET,
} from './paths.js';

export function buildProxyContainerConfig(
  { nodeId, proxyDir }: Pick<ProxyHost, 'nodeId' | 'proxyDir'>,
  { number, image, pin }: Omit<ProxyContainer, 'id'>,
): ContainerConfig {
  return {
    name: formatProxyContainerName(nodeId, number),
    Image: image,
    Labels: { [OWNER_LABEL]: nodeId, [IMAGE_LABEL]: image, [PIN_LABEL]: pin },
    Entrypoint: ['haproxy'],
    Cmd: [
      ...['-W', '-db', '-f', toContainerPath(SETTINGS_FILE), '-f', toContainerPath(BACKENDS_FILE)],
      ...['-S', `${toContainerPath(formatMasterSocketFile({ number, isRetired: false }))},mode,600`],
      // Takes over the listening sockets of the previous container, with the connections that are queued on them.
      ...['-x', toContainerPath(WORKER_SOCKET)],
    ],
    // Engines give no capabilities to users other than root. Only HAProxy's master process stays root, and it reads no
    // request.
    User: '0:0',
    WorkingDir: '/',
    StopSignal: 'SIGUSR1',
    Healthcheck: { Test: ['NONE'] },
    HostConfig: {
      NetworkMode: 'host',
      // An engine with `userns-remap` allows the host's network only with this setting.
      UsernsMode: 'host',
      RestartPolicy: { Name: 'unless-stopped' },
      Init: false,
      // After a reboot the folder is gone, so the engine cannot start the container.
      Mounts: [{ Type: 'bind', Source: getSharedFolder(proxyDir), Target: MOUNTED_AT }],
      ReadonlyRootfs: true,
      CapDrop: ['ALL'],
      CapAdd: ['NET_BIND_SERVICE', 'SETUID', 'SETGID', 'KILL'],
      // Without `label=disable`, SELinux would deny the container access to the folder.
      SecurityOpt: ['no-new-privileges=true', 'label=disable'],
    },
  };
}

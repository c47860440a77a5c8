/** The entry points for terminals. The drawer and the emulator are loaded lazily, when the first terminal opens. */
import { SquareTerminal } from 'lucide-preact';
import { useEffect } from 'preact/hooks';
import type { TaskSummary } from '../../protocol/picture.js';
import { hasRole } from '../link/connection.js';
import { Button, type Look } from '../ui/button.js';
import { lazy } from '../ui/lazy.js';
import { mayHaveShell, openShell, shells, targetOf } from './shells.js';

/** Opens a terminal in a task. Renders nothing if the user is not an admin, or the task has no container. */
export function TerminalButton({ task, onOpen, ...look }: Look & { task: TaskSummary; onOpen?: () => void }) {
  if (!hasRole('admin') || !mayHaveShell(task)) return null;
  const children = look.children ?? (look.label === undefined ? 'Terminal' : undefined);
  const open = (): void => {
    onOpen?.();
    openShell(targetOf(task));
  };
  return (
    <Button icon={SquareTerminal} {...look} onClick={open}>
      {children}
    </Button>
  );
}

const Drawer = lazy(async () => (await import('./drawer.js')).Drawer, { isSilent: true });

export function TerminalHost() {
  // Close all tabs on sign-out, so that the next user does not get new shells in these tasks.
  useEffect(() => () => void (shells.value = []), []);
  return shells.value.length > 0 ? <Drawer /> : null;
}

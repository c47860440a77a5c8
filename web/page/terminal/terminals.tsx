/**
 * The web UI's entry points for opening a shell in a task's container. The panel that shows the terminals (the drawer)
 * and the terminal emulator are loaded lazily, when the first terminal opens.
 */
import { SquareTerminal } from 'lucide-preact';
import { useEffect } from 'preact/hooks';
import type { TaskSummary } from '../../protocol/picture.js';
import { hasRole } from '../link/connection.js';
import { Button, type ButtonAppearance } from '../ui/button.js';
import { lazy } from '../ui/lazy.js';
import { canOpenShell, openShell, shellTabs, toShellTarget } from './shells.js';

/** Opens a terminal in a task. Renders nothing if the user is not an admin, or the task has no container. */
export function TerminalButton({
  task,
  onOpen,
  ...appearance
}: ButtonAppearance & { task: TaskSummary; onOpen?: () => void }) {
  if (!hasRole('admin') || !canOpenShell(task)) return null;
  const children = appearance.children ?? (appearance.label === undefined ? 'Terminal' : undefined);
  const open = (): void => {
    onOpen?.();
    openShell(toShellTarget(task));
  };
  return (
    <Button icon={SquareTerminal} {...appearance} onClick={open}>
      {children}
    </Button>
  );
}

const TerminalDrawer = lazy(async () => (await import('./drawer.js')).TerminalDrawer, { isSilent: true });

/** Shows the panel with the terminals while at least one is open. */
export function TerminalHost() {
  // This component unmounts on sign-out. Close all terminal tabs then, so that the next user does not get new shells in
  // these tasks.
  useEffect(() => () => void (shellTabs.value = []), []);
  return shellTabs.value.length > 0 ? <TerminalDrawer /> : null;
}

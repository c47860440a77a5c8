import { useRef } from 'preact/hooks';
import { Button, type Look } from '../ui/button.js';

interface ChooserProps extends Look {
  of: 'file' | 'files' | 'folder';
  onFiles: (files: File[]) => void;
}

/** A button that opens the browser's file picker. */
export function Chooser({ of, onFiles, ...look }: ChooserProps) {
  const input = useRef<HTMLInputElement>(null);
  const choose = (): void => {
    if (!input.current) return;
    input.current.webkitdirectory = of === 'folder';
    input.current.value = ''; // otherwise picking the same file again fires no change event
    input.current.click();
  };
  return (
    <>
      <Button {...look} onClick={choose} />
      <input
        ref={input}
        type="file"
        hidden
        multiple={of === 'files'}
        onChange={({ currentTarget: { files } }) => files?.length && onFiles([...files])}
      />
    </>
  );
}

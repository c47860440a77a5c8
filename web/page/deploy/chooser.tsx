import { useRef } from 'preact/hooks';
import { Button, type Look } from '../ui/button.js';

interface ChooserProps extends Look {
  of: 'file' | 'files' | 'folder';
  onFiles: (files: File[]) => void;
}

/** A button that opens the browser's dialog for files. */
export function Chooser({ of, onFiles, ...look }: ChooserProps) {
  const input = useRef<HTMLInputElement>(null);
  const choose = (): void => {
    if (!input.current) return;
    input.current.webkitdirectory = of === 'folder';
    input.current.value = ''; // or choosing the same file again would be no change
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

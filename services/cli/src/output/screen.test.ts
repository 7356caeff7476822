import type { Terminal } from './terminal';
import { Progress } from './progress';
import { colored } from './piece';
import { screenOf, type Screen } from './screen';
import { table } from './table';
import { truncateToWidth, textWidth } from './text-width';

type Kind = 'program' | 'person' | 'colors';

function written(kind: Kind, write: (screen: Screen) => void): string {
  let text = '';
  const terminal: Terminal = {
    out: (more) => (text += typeof more === 'string' ? more : Buffer.from(more).toString('latin1')),
    note: (line) => (text += `${line}\n`),
    progress: (line) => (text += `${line}\r`),
    isInteractive: kind !== 'program',
    isNoteInteractive: kind !== 'program',
    hasColors: kind === 'colors',
    readStdin: () => Promise.reject(new Error('nothing is read')),
    interrupted: new Promise(() => undefined),
  };
  write(screenOf(terminal));
  return text;
}

const dangerous = 'a\x1b[31m\r\x07\u009b2J\u202eb\x7f';

test('a pipe receives every byte, without colors', () => {
  const write = ({ out, note }: Screen): void => {
    out(
      dangerous,
      Uint8Array.of(0, 27, 0xff, 0x9b),
      colored('red', 'x'),
      table([
        ['名', 'b'],
        ['ccc', '\x1b'],
      ]),
    );
    note(colored('red', 'grove:'), ` ${dangerous}`);
  };
  expect(written('program', write)).toBe(`${dangerous}\x00\x1b\xff\x9bx名    b\nccc  \x1b\ngrove: ${dangerous}\n`);
});

test('terminal output cannot move the cursor, change colors or reverse the text direction', () => {
  const shown = String.raw`a\x1b[31m\r\x07\u009b2J\u202eb\x7f`;
  expect(written('colors', ({ out }) => out(dangerous))).toBe(shown);
  expect(written('person', ({ note }) => note(dangerous))).toBe(`${shown}\n`);
  expect(written('person', ({ progress }) => progress('a\nb'))).toBe('a\\nb\r');
  expect(written('person', ({ out }) => out(Buffer.from('ä名\r\n\ttext\n')))).toBe('ä名\n\ttext\n');
  expect(written('person', ({ out }) => out(Uint8Array.of(0x1f, 0x8b, 8, 0, 0xe5, 0x90, 0x41)))).toBe(
    String.raw`\x1f\x8b\x08\x00\xe5\x90A`,
  );
});

test('terminal output aligns columns by display width, and uses colors if enabled', () => {
  const rows = [
    ['名前', 'x'],
    ['e\u0301', 'x'],
    [colored('green', 'a\n'), 'x'],
  ];
  expect(written('person', ({ out }) => out(table(rows)))).toBe('名前  x\ne\u0301     x\na\\n   x\n');
  expect(written('colors', ({ out }) => out(table(rows.slice(2))))).toBe('\x1b[32ma\\n\x1b[0m  x\n');
});

test.each([
  ['abc', 3],
  ['名前', 4],
  ['ｆｕｌｌ', 8],
  ['e\u0301', 1],
  ['🙂', 2],
  ['한글', 4],
])('%s is %i columns wide', (text, width) => {
  expect(textWidth(text)).toBe(width);
  expect(textWidth(truncateToWidth(text, width - 1))).toBeLessThan(width);
  expect(truncateToWidth(text, width)).toBe(text);
});

test('progress shows the amount, rate and time left a few times per second', () => {
  const now = jest.spyOn(performance, 'now').mockReturnValue(0);
  const lines: string[] = [];
  const progress = new Progress({ progress: (line) => lines.push(line) }, 'imported', { total: 10_000 });
  for (let at = 1; at <= 5_000; at += 1) {
    now.mockReturnValue(at);
    progress.advance();
  }
  progress.end();
  now.mockRestore();
  expect(lines).toHaveLength(26);
  expect(lines[0]).toBe('imported 200 of 10,000');
  expect(lines[24]).toBe('imported 5,000 of 10,000, 1,000/s, 5 s left');
  expect(lines[25]).toBe('');
});

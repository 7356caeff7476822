package grovekeeper;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Reads settings from files and variables, without what editors and shells leave around a value. */
final class TextFiles {
    private TextFiles() {}

    static String unquote(String text) {
        return text.strip().replaceFirst("^\"([^\"]*)\"$|^'([^']*)'$", "$1$2").strip();
    }

    /** Returns a function that reads the file again for each call. A pipe can be read only once, so it is read now. */
    static Supplier<String> reader(String setting, Path file) {
        String first = read(setting, file);
        return Files.isRegularFile(file) ? () -> read(setting, file) : () -> first;
    }

    private static String read(String setting, Path file) {
        try {
            String text = Files.readString(file).replaceFirst("^\uFEFF", "").strip();
            if (text.indexOf('\0') >= 0) {
                throw new CharacterCodingException();
            } else if (text.isEmpty()) {
                throw new IllegalArgumentException(
                        setting + ": " + file + " is empty; check the program that writes it");
            }
            return text;
        } catch (CharacterCodingException e) {
            String remedy = "convert PKCS #12 to PEM with `openssl pkcs12 -nodes`, or else save it as UTF-8";
            throw new IllegalArgumentException(setting + ": " + file + " is not UTF-8 text; " + remedy, e);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    setting + ": cannot read " + file + "; check its path and permissions", e);
        }
    }
}

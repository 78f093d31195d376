"""Reads folders that a running node changes. `Path.glob` and `stat` fail on what is removed meanwhile."""
import contextlib
import glob


def matches(folder, pattern="**/*"):
    return [folder / name for name in glob.glob(pattern, root_dir=folder, recursive=True, include_hidden=True)]


def of_files(folder, read):
    """Path -> `read(path)` for each file below `folder`."""
    found = {}
    for path in matches(folder):
        with contextlib.suppress(FileNotFoundError):
            if path.is_file():
                found[path] = read(path)
    return found


def sizes(folder):
    return of_files(folder, lambda path: path.stat().st_size)


def containing(folder, needle):
    return [path for path, has in of_files(folder, lambda path: needle in path.read_bytes()).items() if has]

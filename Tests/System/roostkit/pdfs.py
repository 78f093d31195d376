"""Small PDFs with a text layer."""

# Codes 1 to 4 of the font: a ligature, and three characters that only its Unicode map knows.
FI, KAI, GI, ROKU = "\x01", "\x02", "\x03", "\x04"
_UNICODE = (b"begincmap 1 begincodespacerange <00> <ff> endcodespacerange "
            b"4 beginbfchar <01> <fb01> <02> <4f1a> <03> <8b70> <04> <9332> endbfchar endcmap")


def _stream(data):
    return b"<< /Length %d >>\nstream\n%s\nendstream" % (len(data), data)


def pdf(*pages, needs_password=False):
    """Each page is a text of up to 50 lines in Windows-1252, without parentheses or backslashes."""
    kids = b" ".join(b"%d 0 R" % (5 + 2 * number) for number in range(len(pages)))
    objects = [
        b"<< /Type /Catalog /Pages 2 0 R >>",
        b"<< /Type /Pages /Kids [%s] /Count %d >>" % (kids, len(pages)),
        b"<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica /ToUnicode 4 0 R"
        b" /Encoding << /BaseEncoding /WinAnsiEncoding /Differences [1 /fi /a /b /c] >> >>",
        _stream(_UNICODE)]
    for page in pages:
        lines = b" ".join(b"(%s) '" % line.encode("cp1252") for line in page.split("\n"))
        objects.append(b"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents %d 0 R"
                       b" /Resources << /Font << /F 3 0 R >> >> >>" % (len(objects) + 2))
        objects.append(_stream(b"BT /F 10 Tf 14 TL 50 800 Td %s ET" % lines))
    body, offsets = b"%PDF-1.4\n", []
    for number, content in enumerate(objects, 1):
        offsets.append(len(body))
        body += b"%d 0 obj\n%s\nendobj\n" % (number, content)
    table = b"0000000000 65535 f \n" + b"".join(b"%010d 00000 n \n" % offset for offset in offsets)
    lock = b"/ID [<00> <00>] /Encrypt << /Filter /Standard /V 1 /R 2 /P -4 /O <%s> /U <%s> >>" % (
        b"ab" * 32, b"cd" * 32)
    return body + b"xref\n0 %d\n%strailer\n<< /Size %d /Root 1 0 R %s >>\nstartxref\n%d\n%%%%EOF\n" % (
        len(objects) + 1, table, len(objects) + 1, lock if needs_password else b"", len(body))

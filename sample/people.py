"""The people of the company. A person depends only on their number, so tests can name them at any size and seed."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Person:
    username: str
    display_name: str
    title: str
    time_zone: str = "Europe/Berlin"
    role: str = "member"

    @property
    def email(self) -> str:
        return f"{self.username}@harbor.example"


ADMIN, GUEST, DEACTIVATED = "ada", "tom", "marta"
# These two write without being people: a bot with an account, and an incoming webhook.
BOT, WEBHOOK = "deploybot", "alertmanager"

# The conversations name these people, so every workspace has them.
CAST = (
    Person(ADMIN, "Ada Lindqvist", "Head of engineering", role="admin"),
    Person("ben", "Ben Okafor", "Backend engineer", "Europe/London"),
    Person("carl", "Carl Jiménez", "Support lead", role="moderator"),
    Person("priya", "Priya Raman", "Product manager"),
    Person("olena", "Олена Коваль", "Site reliability engineer", "Europe/Warsaw"),
    Person("yuki", "佐藤 由紀", "Customer engineer", "Asia/Tokyo"),
    Person("layla", "ليلى حداد", "Account manager", "Asia/Dubai"),
    Person("noam", "נועם לוי", "Mobile engineer", "Asia/Jerusalem"),
    Person("alex.kim", "Alex Kim", "Database engineer"),
    Person("alex.kim2", "Alex Kim", "Support engineer", "America/Toronto"),
    Person(GUEST, "Tom Brandt", "Dispatcher at Northwind", role="guest"),
    Person(DEACTIVATED, "Marta Nowak", "Billing engineer"),
)

# The lengths have no common factor, so counting through both lists gives every pair once.
FIRST_NAMES = """Amara Bruno Chloe Dev Elif Farid Greta Hugo Ines Jonas Keiko Luca Mei Nadia Oscar Paula Quentin Rosa
Samir Tess Umar Vera Wei Ximena Yusuf Zoe Anton Bea Chidi Dana Emil Fatima Gabriel Hana Ivan Julia Kofi Lena Mateo Nora
Omar Petra Rafael Sofia Theo Uma Viktor""".split()
LAST_NAMES = """Abara Berg Costa Dubois Eriksen Fischer Garcia Haddad Ito Jansen Kowalski Larsen Mensah Novak Ortiz
Petrov Quinn Rossi Silva Tanaka Usman Vogel Walsh Xu Yilmaz Zhang Andersen Bianchi Chopra Diallo Evans Ferreira Gupta
Horvat Ibrahim Jung Keller Lopez Moreau Nguyen Osei Park Reyes""".split()
TITLES = ("Backend engineer", "Support engineer", "Designer", "Account manager", "Frontend engineer", "Data analyst")
TIME_ZONES = ("Europe/Berlin", "Europe/Lisbon", "Europe/Berlin", "America/New_York", "Europe/London")


def person(number: int) -> Person:
    if number < len(CAST):
        return CAST[number]
    index = number - len(CAST)
    first, last = FIRST_NAMES[index % len(FIRST_NAMES)], LAST_NAMES[(7 * index + 11) % len(LAST_NAMES)]
    repeat = index // (len(FIRST_NAMES) * len(LAST_NAMES))
    username = first if index < len(FIRST_NAMES) else f"{first}.{last}{f'.{repeat + 1}' if repeat else ''}"
    return Person(username.lower(), f"{first} {last}", TITLES[index % len(TITLES)], TIME_ZONES[index % len(TIME_ZONES)])
